#include "parser/build/utility.h"

#include "parser/ast/call.h"
#include "parser/ast/copy.h"
#include "parser/ast/create_table.h"
#include "parser/ast/explain.h"
#include "parser/ast/maintenance.h"
#include "parser/ast/option.h"
#include "parser/build/calls.h"
#include "parser/build/create_table.h"
#include "parser/build/from.h"
#include "parser/build/names.h"
#include "parser/build/operators.h"
#include "parser/build/options.h"
#include "parser/build/select.h"
#include "parser/build/statements.h"
#include "types/type_parts.h"

namespace aerolith::build {

namespace {

ast::Option copy_option(BuildContext& b, Cursor c) {
    using Type = ast::Option::Type;
    ast::Option option = word_option({}, b.place(c.token()));
    std::uint32_t word = c.symbol();
    option.name = ident(b, c);
    switch (word) {
        case sql::K_BINARY:
        case sql::K_CSV:
        case sql::K_JSON:
            return string_option("format", option.name, option.location);
        case sql::K_FREEZE:
        case sql::K_HEADER:
            return boolean_option(option.name, true, option.location);
        case sql::K_FORCE: {
            bool negated = c.accept(sql::K_NOT);
            option.name = c.is(sql::K_QUOTE) ? "force_quote"
                          : negated          ? "force_not_null"
                                             : "force_null";
            c.skip();
            option.type = c.is(sql::STAR) ? Type::kStar : Type::kName;
            if (option.type == Type::kName) option.names = identifiers(b, c.enter());
            return option;
        }
        default:
            c.accept(sql::K_AS);
            return string_option(option.name, string_next(b, c), option.location);
    }
}

ast::VacuumRelation vacuum_relation(BuildContext& b, Cursor c) {
    const ast::RelationRef* table = relation(b, c.enter());
    ast::VacuumRelation item{table->name, {}, table->only};
    if (!c.done()) item.columns = identifiers(b, c.enter());
    return item;
}

}  // namespace

const ast::Statement* copy(BuildContext& b, Cursor c) {
    auto* copy = b.make<ast::CopyStatement>(b.place(c.token()));
    std::vector<ast::Option> options;
    c.accept(sql::K_COPY);
    if (c.is(sql::K_BINARY))
        options.push_back(string_option("format", "binary", b.place(c.take_token())));
    if (c.accept(sql::LP)) {
        copy->query = query_statement(b, c.enter());
        c.accept(sql::RP);
    } else {
        copy->relation = relation_name(b, c.enter());
        if (c.is_rule(sql::RuleColumnList)) copy->columns = identifiers(b, c.enter());
    }
    copy->is_from = c.is(sql::K_FROM);
    std::uint32_t direction = c.token();
    if (copy->is_from && copy->query != nullptr) b.syntax_error(direction);
    c.skip();
    copy->is_program = c.accept(sql::K_PROGRAM);
    if (c.is(sql::STRING)) {
        copy->file = string_value(b, c.token());
    } else {
        if (copy->is_program) {
            refuse(error(SqlState::kSyntaxError, "STDIN/STDOUT not allowed with PROGRAM")
                       .at(b.place(c.token())));
        }
        copy->is_stdio = true;
    }
    c.skip();
    c.accept(sql::K_USING);
    if (c.accept(sql::K_DELIMITERS)) {
        const int location = b.place(c.token());
        options.push_back(string_option("delimiter", string_next(b, c), location));
    }
    c.accept(sql::K_WITH);
    if (c.is_rule(sql::RuleOptionList)) {
        ast::List<ast::Option> listed = option_list(b, c.enter());
        options.insert(options.end(), listed.begin(), listed.end());
    }
    while (c.is_rule(sql::RuleCopyOption)) options.push_back(copy_option(b, c.enter()));
    copy->options = b.list(options);
    if (c.is(sql::K_WHERE)) {
        int location = b.place(c.take_token());
        if (!copy->is_from) {
            refuse(error(SqlState::kSyntaxError, "WHERE clause not allowed with COPY TO")
                       .at(location));
        }
        copy->where = expr_next(b, c);
    }
    return copy;
}

const ast::Statement* explain(BuildContext& b, Cursor c) {
    auto* explain = b.make<ast::ExplainStatement>(b.place(c.token()));
    c.accept(sql::K_EXPLAIN);
    if (c.is_rule(sql::RuleOptionList)) {
        explain->options = option_list(b, c.enter());
    } else {
        std::vector<ast::Option> options;
        for (; !c.is_rule(); c.skip()) {
            options.push_back(
                word_option(c.is(sql::K_VERBOSE) ? "verbose" : "analyze", b.place(c.token())));
        }
        explain->options = b.list(options);
    }
    Cursor body = c.enter();
    if (body.accept(sql::K_CREATE)) {
        std::uint32_t token = body.token();
        bool view = body.is_rule(sql::RuleCreateMaterializedView);
        Cursor inner = body.enter();
        explain->statement = view ? create_materialized_view(b, inner) : create_table(b, inner);
        if (!explain->statement->is<ast::CreateTableAsStatement>()) b.syntax_error(token);
        return explain;
    }
    switch (body.symbol()) {
        case sql::RuleExecuteStatement:
            explain->statement = execute(b, body.enter());
            break;
        case sql::RuleDeclareStatement:
            explain->statement = declare(b, body.enter());
            break;
        case sql::RuleRefreshStatement:
            explain->statement = refresh(b, body.enter());
            break;
        default:
            explain->statement = top_query_statement(b, body.enter());
            break;
    }
    return explain;
}

const ast::Statement* vacuum(BuildContext& b, Cursor c) {
    const bool is_vacuum = c.is(sql::K_VACUUM);
    auto* vacuum = b.make<ast::VacuumStatement>(b.place(c.token()));
    vacuum->is_vacuum = is_vacuum;
    c.skip();
    if (c.is_rule(sql::RuleOptionList)) {
        vacuum->options = option_list(b, c.enter());
    } else {
        std::vector<ast::Option> options;
        while (!c.done() && !c.is_rule()) {
            const bool is_analyse = c.is(sql::K_ANALYSE);
            const auto [name, location] = identifier_at(b, c);
            options.push_back(word_option(is_analyse ? "analyze" : name, location));
        }
        vacuum->options = b.list(options);
    }
    vacuum->relations = rule_list(b, c, sql::RuleVacuumRelation, vacuum_relation);
    return vacuum;
}

const ast::Statement* reindex(BuildContext& b, Cursor c) {
    using Kind = ast::ReindexKind;
    auto* reindex = b.make<ast::ReindexStatement>(b.place(c.token()));
    std::vector<ast::Option> options;
    c.accept(sql::K_REINDEX);
    if (c.is_rule(sql::RuleOptionList)) {
        ast::List<ast::Option> listed = option_list(b, c.enter());
        options.assign(listed.begin(), listed.end());
    }
    reindex->target = c.is(sql::K_INDEX)    ? Kind::kIndex
                      : c.is(sql::K_TABLE)  ? Kind::kTable
                      : c.is(sql::K_SCHEMA) ? Kind::kSchema
                      : c.is(sql::K_SYSTEM) ? Kind::kSystem
                                            : Kind::kDatabase;
    c.skip();
    if (c.is(sql::K_CONCURRENTLY)) {
        options.push_back(word_option("concurrently", b.place(c.token())));
        c.skip();
    }
    reindex->options = b.list(options);
    bool relation = reindex->target == Kind::kIndex || reindex->target == Kind::kTable;
    if (relation) {
        reindex->relation = relation_name(b, c.enter());
    } else if (!c.done()) {
        reindex->name = object_name(b, c.enter()).base();
    }
    return reindex;
}

const ast::Statement* cluster(BuildContext& b, Cursor c) {
    auto* cluster = b.make<ast::ClusterStatement>(b.place(c.token()));
    c.accept(sql::K_CLUSTER);
    if (c.is_rule(sql::RuleOptionList)) {
        cluster->options = option_list(b, c.enter());
    } else if (c.is(sql::K_VERBOSE)) {
        cluster->options = b.one(word_option("verbose", b.place(c.token())));
        c.skip();
    }
    if (c.done()) return cluster;
    ast::ObjectName first = object_name(b, c.enter());
    if (c.accept(sql::K_ON)) {  // CLUSTER index ON table
        cluster->index = first.base();
        cluster->relation = relation_name(b, c.enter());
        return cluster;
    }
    cluster->relation = relation_name(first);
    if (c.accept(sql::K_USING)) cluster->index = ident(b, c);
    return cluster;
}

const ast::Statement* refresh(BuildContext& b, Cursor c) {
    auto* refresh = b.make<ast::RefreshMaterializedViewStatement>(b.place(c.token()));
    c.accept(sql::K_REFRESH);
    c.accept(sql::K_MATERIALIZED);
    c.accept(sql::K_VIEW);
    refresh->concurrently = c.accept(sql::K_CONCURRENTLY);
    refresh->relation = relation_name(b, c.enter());
    refresh->with_data = with_data(c);
    return refresh;
}

const ast::Statement* discard(BuildContext& b, Cursor c) {
    auto* discard = b.make<ast::DiscardStatement>(b.place(c.token()));
    c.accept(sql::K_DISCARD);
    discard->target = c.is(sql::K_ALL)         ? ast::DiscardTarget::kAll
                      : c.is(sql::K_PLANS)     ? ast::DiscardTarget::kPlans
                      : c.is(sql::K_SEQUENCES) ? ast::DiscardTarget::kSequences
                                               : ast::DiscardTarget::kTemp;
    return discard;
}

const ast::Statement* call_statement(BuildContext& b, Cursor c) {
    auto* statement = b.make<ast::CallStatement>(b.place(c.token()));
    c.accept(sql::K_CALL);
    int location = b.place(c.token());
    ast::ObjectName name = object_name(b, c.enter());
    statement->call = plain_call(b, name, c.enter(), location);
    return statement;
}

const ast::Statement* do_statement(BuildContext& b, Cursor c) {
    auto* statement = b.make<ast::DoStatement>(b.place(c.token()));
    c.accept(sql::K_DO);
    while (!c.done()) {
        if (c.accept(sql::K_LANGUAGE))
            statement->language = string_or_ident(b, c);
        else
            statement->body = string_next(b, c);
    }
    return statement;
}

// Builds an UnsupportedStatement. Its name consists of the keywords before anyTokens.
const ast::Statement* unsupported(BuildContext& b, std::string_view verb, Cursor c, int location) {
    std::string name(verb);
    for (; !c.done() && !c.is_rule(); c.skip())
        name += (name.empty() ? "" : " ") + with_ascii_upper(b.raw(c.token()));
    auto* statement = b.make<ast::UnsupportedStatement>(location);
    statement->name = b.arena().copy(name);
    return statement;
}

}  // namespace aerolith::build
