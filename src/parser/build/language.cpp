// CREATE LANGUAGE and ALTER LANGUAGE, as old dumps use them for plpgsql.
#include <boost/algorithm/string/erase.hpp>

#include "parser/ast/alter_object.h"
#include "parser/ast/create_extension.h"
#include "parser/build/names.h"
#include "parser/build/options.h"
#include "parser/build/statements.h"

namespace aerolith::build {
namespace {

/// Returns whether the tokens after HANDLER name only the built-in functions of PL/pgSQL.
bool names_plpgsql_functions(BuildContext& b, Cursor c) {
    std::string text;
    for (; !c.done() && !c.is_rule(); c.skip()) text += upper(b.raw(c.token()));
    for (const char* optional :
         {"PG_CATALOG.", "INLINEPLPGSQL_INLINE_HANDLER", "VALIDATORPLPGSQL_VALIDATOR"})
        boost::erase_all(text, optional);
    return text == "PLPGSQL_CALL_HANDLER";
}

}  // namespace

// Without a handler, the statement is another spelling of CREATE EXTENSION, as in PostgreSQL.
const ast::Statement* create_language(BuildContext& b, Cursor c) {
    auto* extension = b.make<ast::CreateExtensionStatement>(b.place(c.token()));
    extension->if_not_exists = c.is(sql::K_OR);
    while (!c.accept(sql::K_LANGUAGE)) c.skip();
    extension->name = ident(b, c);
    if (c.done()) return extension;
    const int location = b.place(c.token());
    c.accept(sql::K_HANDLER);
    if (extension->name != "plpgsql" || !names_plpgsql_functions(b, c.enter()))
        refuse(not_supported("CREATE LANGUAGE with a handler", location));
    return extension;
}

const ast::Statement* alter_language(BuildContext& b, Cursor c) {
    auto* owner = b.make<ast::AlterOwnerStatement>(b.place(c.token()));
    owner->object_type = ast::ObjectType::kLanguage;
    while (!c.accept(sql::K_LANGUAGE)) c.skip();
    owner->object.location = b.place(c.token());
    owner->object.name = plain_name(b, ident(b, c), owner->object.location);
    if (!c.accept(sql::K_OWNER)) refuse(not_supported("renaming a language", b.place(c.token())));
    c.accept(sql::K_TO);
    owner->owner = b.keep(role_spec(b, c.enter()));
    return owner;
}

}  // namespace aerolith::build
