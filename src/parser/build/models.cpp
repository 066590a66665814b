#include "parser/ast/model.h"
#include "parser/ast/select.h"
#include "parser/build/names.h"
#include "parser/build/options.h"
#include "parser/build/select.h"
#include "parser/build/statements.h"

namespace aerolith::build {

const ast::Statement* create_model(BuildContext& b, Cursor c) {
    auto* create = b.make<ast::CreateModelStatement>(b.place(c.token()));
    if (c.accept(sql::K_OR)) create->replace = c.accept(sql::K_REPLACE);
    c.accept(sql::K_MODEL);
    if (create->replace && c.is_rule(sql::RuleIfNotExists)) b.syntax_error(c.token());
    create->if_not_exists = flag(c, sql::RuleIfNotExists);
    create->name = object_name(b, c.enter());
    if (c.is(sql::K_TRANSFORM))
        refuse(not_supported("TRANSFORM in CREATE MODEL", b.place(c.token()))
                   .hint("Compute the features in a view, and use it to train and to predict."));
    if (c.accept(sql::K_OPTIONS) || c.accept(sql::K_WITH))
        create->options = storage_options(b, c.enter());
    c.accept(sql::K_AS);
    create->query = query(b, c.enter());
    return create;
}

}  // namespace aerolith::build
