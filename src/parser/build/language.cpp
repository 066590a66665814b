// CREATE LANGUAGE and ALTER LANGUAGE.
#include "parser/ast/create_extension.h"
#include "parser/ast/definition.h"
#include "parser/build/names.h"
#include "parser/build/objects.h"
#include "parser/build/routines.h"
#include "parser/build/statements.h"

namespace aerolith::build {

const ast::Statement* create_language(BuildContext& b, Cursor c) {
    const int location = b.place(c.token());
    auto* create = b.make<ast::CreateLanguageStatement>(location);
    if (c.accept(sql::K_OR)) create->replace = c.accept(sql::K_REPLACE);
    create->is_trusted = c.accept(sql::K_TRUSTED);
    while (!c.accept(sql::K_LANGUAGE)) c.skip();
    create->name = ident(b, c);
    if (!c.accept(sql::K_HANDLER)) {
        // Without a handler, the statement is another spelling of CREATE EXTENSION, as in PostgreSQL.
        auto* extension = b.make<ast::CreateExtensionStatement>(location);
        extension->name = create->name;
        extension->if_not_exists = create->replace;
        return extension;
    }
    create->handler = object_name(b, c.enter());
    if (c.accept(sql::K_INLINE)) create->inline_handler = object_name(b, c.enter());
    if (c.accept(sql::K_VALIDATOR)) create->validator = object_name(b, c.enter());
    return create;
}

const ast::Statement* alter_language(BuildContext& b, Cursor c) {
    const int location = b.place(c.token());
    while (!c.accept(sql::K_LANGUAGE)) c.skip();
    const ast::ObjectReference language = plain_reference(b, c);
    return alter_object(b, ast::ObjectType::kLanguage, language, c, location);
}

}  // namespace aerolith::build
