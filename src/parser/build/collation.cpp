#include "parser/ast/collation.h"
#include "parser/build/definitions.h"
#include "parser/build/names.h"
#include "parser/build/routines.h"
#include "parser/build/statements.h"

namespace aerolith::build {

const ast::Statement* create_collation(BuildContext& b, Cursor c) {
    auto* create = b.make<ast::CreateCollationStatement>(b.place(c.token()));
    c.accept(sql::K_COLLATION);
    create->if_not_exists = flag(c, sql::RuleIfNotExists);
    create->name = object_name(b, c.enter());
    if (c.accept(sql::K_FROM))
        create->source.name = object_name(b, c.enter());
    else
        create->options = definition(b, c.enter());
    return create;
}

const ast::Statement* alter_collation(BuildContext& b, Cursor c) {
    auto* alter = b.make<ast::AlterCollationStatement>(b.place(c.token()));
    c.accept(sql::K_COLLATION);
    alter->object.name = object_name(b, c.enter());
    if (c.is(sql::K_REFRESH)) return alter;
    return alter_object(b, ast::ObjectType::kCollation, alter->object, c, alter->location);
}

}  // namespace aerolith::build
