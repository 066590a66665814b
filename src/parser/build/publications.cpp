#include "parser/ast/changefeed.h"
#include "parser/ast/publication.h"
#include "parser/ast/table_ref.h"
#include "parser/build/definitions.h"
#include "parser/build/from.h"
#include "parser/build/names.h"
#include "parser/build/objects.h"
#include "parser/build/operators.h"
#include "parser/build/options.h"
#include "parser/build/routines.h"
#include "parser/build/statements.h"

namespace aerolith::build {

namespace {

ast::PublicationTable publication_table(BuildContext& b, Cursor c) {
    const ast::RelationRef* named = relation(b, c.enter());
    ast::PublicationTable table{named->name, named->only};
    if (c.is_rule(sql::RuleColumnList)) table.columns = identifiers(b, c.enter());
    if (c.accept(sql::K_WHERE)) table.filter = expr(b, c.skipped(sql::LP).peek());
    return table;
}

ast::PublicationObjects publication_objects(BuildContext& b, Cursor list) {
    std::vector<ast::PublicationTable> tables;
    std::vector<ast::Identifier> schemas;
    bool are_schemas = false;
    do {
        Cursor c = list.enter();
        const int location = b.place(c.token());
        const auto reject = [&](const char* message) {
            refuse(Error(SqlState::kSyntaxError, message).at(location));
        };
        if (c.accept(sql::K_TABLES)) {
            c = c.skipped(sql::K_IN).skipped(sql::K_SCHEMA);
            schemas.push_back({c.is_rule() ? ident(b, c) : std::string_view(), location});
            are_schemas = true;
            continue;
        }
        if (c.accept(sql::K_TABLE))
            are_schemas = false;
        else if (tables.empty() && schemas.empty())
            refuse(Error(SqlState::kSyntaxError, "invalid publication object list")
                       .detail("One of TABLE or TABLES IN SCHEMA must be specified before a "
                               "standalone table or schema name.")
                       .at(location));
        if (c.is(sql::K_CURRENT_SCHEMA)) {
            if (!are_schemas) reject("invalid table name");
            schemas.push_back({{}, location});
            continue;
        }
        const ast::PublicationTable table = publication_table(b, c);
        if (!are_schemas) {
            tables.push_back(table);
            continue;
        }
        if (table.filter) reject("WHERE clause not allowed for schema");
        if (!table.columns.empty()) reject("column specification not allowed for schema");
        if (table.only || !table.name.schema.empty()) reject("invalid schema name");
        schemas.push_back({table.name.name, location});
    } while (list.accept(sql::COMMA));
    return {b.list(tables), b.list(schemas)};
}

}  // namespace

const ast::Statement* create_publication(BuildContext& b, Cursor c) {
    auto* create = b.make<ast::CreatePublicationStatement>(b.verb_place(c));
    c.accept(sql::K_PUBLICATION);
    create->name = ident(b, c);
    c.accept(sql::K_FOR);
    for (; c.is_rule(sql::RuleAllObjects); c.accept(sql::COMMA)) {
        Cursor all = c.enter();
        const int location = b.place(all.token());
        all.accept(sql::K_ALL);
        if (std::exchange(all.is(sql::K_TABLES) ? create->all_tables : create->all_sequences, true))
            refuse(Error(SqlState::kSyntaxError, "invalid publication object list").at(location));
    }
    if (c.is_rule(sql::RulePublicationObjects)) create->objects = publication_objects(b, c.enter());
    if (c.accept(sql::K_WITH)) create->options = definition(b, c.enter());
    return create;
}

const ast::Statement* alter_publication(BuildContext& b, Cursor c) {
    using enum ast::AlterPublicationStatement::Action;
    const int location = b.verb_place(c);
    const ast::ObjectType type = object_type(c);
    const ast::ObjectReference object = plain_reference(b, c);
    if (c.is(sql::K_RENAME) || c.is(sql::K_OWNER))
        return alter_object(b, type, object, c, location);
    auto* alter = b.make<ast::AlterPublicationStatement>(location);
    alter->publication = object;
    const auto action = c.is(sql::K_ADD) ? kAdd : c.is(sql::K_SET) ? kSet : kDrop;
    c.skip();
    if (c.is_rule(sql::RuleDefinition)) {
        alter->options = definition(b, c.enter());
    } else {
        alter->action = action;
        alter->objects = publication_objects(b, c.enter());
    }
    return alter;
}

const ast::Statement* create_changefeed(BuildContext& b, Cursor c) {
    auto* create = b.make<ast::CreateChangefeedStatement>(b.verb_place(c));
    c.accept(sql::K_CHANGEFEED);
    if (c.is_rule()) create->name = ident(b, c);
    c.accept(sql::K_FOR);
    const ast::PublicationObjects objects = publication_objects(b, c.enter());
    if (!objects.schemas.empty())
        refuse(Error(SqlState::kFeatureNotSupported, "a changefeed for a schema is not supported")
                   .at(objects.schemas[0].location));
    create->tables = objects.tables;
    if (c.accept(sql::K_INTO)) create->sink = string_next(b, c);
    create->options = with_options(b, c);
    return create;
}

}  // namespace aerolith::build
