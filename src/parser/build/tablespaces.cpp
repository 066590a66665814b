#include "parser/ast/tablespace.h"
#include "parser/build/names.h"
#include "parser/build/objects.h"
#include "parser/build/options.h"
#include "parser/build/routines.h"
#include "parser/build/statements.h"

namespace aerolith::build {

const ast::Statement* create_tablespace(BuildContext& b, Cursor c) {
    auto* create = b.make<ast::CreateTablespaceStatement>(b.verb_place(c));
    c.accept(sql::K_TABLESPACE);
    create->name = ident(b, c);
    if (c.accept(sql::K_OWNER)) create->owner = b.keep(role_spec(b, c.enter()));
    c.accept(sql::K_LOCATION);
    create->directory = string_next(b, c);
    create->options = with_options(b, c);
    return create;
}

const ast::Statement* alter_tablespace(BuildContext& b, Cursor c) {
    const int location = b.verb_place(c);
    const ast::ObjectType type = object_type(c);
    const ast::ObjectReference object = plain_reference(b, c);
    if (c.is(sql::K_RENAME) || c.is(sql::K_OWNER))
        return alter_object(b, type, object, c, location);
    auto* alter = b.make<ast::AlterTablespaceStatement>(location);
    alter->tablespace = object;
    alter->resets = c.is(sql::K_RESET);
    c.skip();
    alter->options = storage_options(b, c.enter());
    return alter;
}

}  // namespace aerolith::build
