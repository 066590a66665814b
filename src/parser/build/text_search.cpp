#include "parser/ast/text_search.h"
#include "parser/ast/object.h"
#include "parser/build/definitions.h"
#include "parser/build/names.h"
#include "parser/build/objects.h"
#include "parser/build/routines.h"
#include "parser/build/statements.h"

namespace aerolith::build {

const ast::Statement* text_search(BuildContext& b, Cursor c) {
    const bool creates = b.type(c.token() - 1) == sql::K_CREATE;
    using Change = ast::TextSearchStatement::Change;
    const int location = b.place(c.token());
    const ast::ObjectType type = object_type(c);
    const ast::ObjectReference object = qualified_reference(b, c);
    if (!c.is_rule()) return alter_object(b, type, object, c, location);
    auto* statement = b.make<ast::TextSearchStatement>(location);
    statement->object_type = type;
    statement->object = object;
    if (c.is_rule(sql::RuleDefinition)) {
        statement->change = creates ? Change::kCreate : Change::kSetOptions;
        statement->options = definition(b, c.enter());
        return statement;
    }
    Cursor change = c.enter();
    statement->change = change.is(sql::K_ADD)     ? Change::kAddMapping
                        : change.is(sql::K_ALTER) ? Change::kAlterMapping
                                                  : Change::kDropMapping;
    change.skip();
    change.accept(sql::K_MAPPING);
    statement->if_exists = flag(change, sql::RuleIfExists);
    if (change.accept(sql::K_FOR)) statement->token_types = identifiers(b, change.enter());
    std::vector<ast::ObjectName> dictionaries;
    if (change.accept(sql::K_REPLACE)) {
        statement->change = Change::kReplaceDictionary;
        dictionaries.push_back(object_name(b, change.enter()));
        change.accept(sql::K_WITH);
        dictionaries.push_back(object_name(b, change.enter()));
    } else if (change.accept(sql::K_WITH)) {
        for (Cursor names = change.enter(); !names.done(); names.accept(sql::COMMA))
            dictionaries.push_back(object_name(b, names.enter()));
    }
    statement->dictionaries = b.list(dictionaries);
    return statement;
}

}  // namespace aerolith::build
