#include "features/endorsement/repeatable_work.h"

#include "parser/ast/copy.h"
#include "session/backend/utility.h"

namespace aerolith {

Error RepeatableWork::unrepeatable(std::string_view action, std::string hint) {
    return error(SqlState::kFeatureNotSupported,
                 "cannot change an endorsed table in a statement that {}", action)
        .detail("Other nodes must be able to repeat the statement with the same result.")
        .hint(std::move(hint));
}

Status RepeatableWork::before_volatile_call(std::string_view name) {
    // The gateway records the results of the first group. The second has no effect beyond the transaction.
    constexpr std::string_view kRepeatable[] = {"nextval",
                                                "aerolith_next_identity",
                                                "currval",
                                                "lastval",
                                                "gen_random_uuid",
                                                "uuidv4",
                                                "uuid_generate_v4",

                                                "set_config",
                                                "pg_notify",
                                                "pg_advisory_xact_lock",
                                                "pg_advisory_xact_lock_shared"};
    if (std::ranges::count(kRepeatable, name) > 0) return {};
    return refuse(unrepeatable(
        fmt::format("calls {}()", name),
        "Call the function in a separate statement, and pass its result as a parameter."));
}

Status RepeatableWork::before_query(const Prepared& prepared) {
    for (const TableUse& use : prepared.tables)
        if (use.table->temporary || use.table->server)
            return refuse(unrepeatable(
                fmt::format("uses {} table \"{}\"", use.table->server ? "foreign" : "temporary",
                            use.table->name),
                "Use a permanent table, or pass the rows as parameters."));
    return {};
}

// A faulty node can give its own functions any SET clause.
Status RepeatableWork::before_setting(const SettingSpec& spec) {
    if (spec.context == SettingContext::kUser) return {};
    return refuse(unrepeatable(fmt::format("changes parameter \"{}\"", spec.name),
                               "Only parameters that every role may set can be changed there."));
}

Status RepeatableWork::before_utility(const ast::Statement& statement) {
    using enum ast::StatementKind;
    constexpr ast::StatementKind kRepeatable[] = {kCall, kDo,     kExplain,        kLock,
                                                  kSet,  kNotify, kSetConstraints, kShow};
    if (std::ranges::count(kRepeatable, statement.kind) > 0) return {};
    if (const auto* copy = statement.try_as<ast::CopyStatement>())
        return copy->is_stdio ? Status()
                              : refuse(unrepeatable("uses a file of the server",
                                                    "Use COPY FROM STDIN, or psql's \\copy."));
    return refuse(unrepeatable(fmt::format("runs {}", command_words(statement.kind)),
                               "Change the table in a separate statement."));
}

}  // namespace aerolith
