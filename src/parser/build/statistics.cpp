#include "parser/ast/statistics.h"
#include "parser/build/dml.h"
#include "parser/build/from.h"
#include "parser/build/names.h"
#include "parser/build/routines.h"
#include "parser/build/statements.h"

namespace aerolith::build {

const ast::Statement* create_statistics(BuildContext& b, Cursor c) {
    auto* create = b.make<ast::CreateStatisticsStatement>(b.place(c.token()));
    c.accept(sql::K_STATISTICS);
    create->if_not_exists = flag(c, sql::RuleIfNotExists);
    if (c.is_rule(sql::RuleName)) create->name = object_name(b, c.enter());
    if (c.is_rule(sql::RuleColumnList)) create->kinds = identifiers(b, c.enter());
    c.accept(sql::K_ON);
    std::vector<ast::IndexElement> keys;
    do {
        Cursor rest = c.peek();
        rest.skip();
        if (!rest.done()) b.syntax_error(rest.token());
        keys.push_back(index_element(b, c.enter()));
    } while (c.accept(sql::COMMA));
    create->keys = b.list(keys);
    c.accept(sql::K_FROM);
    const auto tables = from_list(b, c);
    if (tables.size() > 1)
        refuse(Error(SqlState::kFeatureNotSupported,
                     "only a single relation is allowed in CREATE STATISTICS"));
    if (!tables[0]->is<ast::RelationRef>() || tables[0]->as<ast::RelationRef>().sample)
        refuse(Error(SqlState::kFeatureNotSupported,
                     "CREATE STATISTICS only supports relation names in the FROM clause"));
    create->table = tables[0]->as<ast::RelationRef>().name;
    return create;
}

const ast::Statement* alter_statistics(BuildContext& b, Cursor c) {
    auto* alter = b.make<ast::AlterStatisticsStatement>(b.place(c.token()));
    c.accept(sql::K_STATISTICS);
    alter->if_exists = flag(c, sql::RuleIfExists);
    alter->object.name = object_name(b, c.enter());
    Cursor target = c.skipped(sql::K_SET);
    if (target.accept(sql::K_STATISTICS)) {
        if (target.is_rule()) alter->target = signed_integer(b, target.enter());
        return alter;
    }
    if (alter->if_exists) b.syntax_error(target.token());
    return alter_object(b, ast::ObjectType::kStatistics, alter->object, c, alter->location);
}

}  // namespace aerolith::build
