#include "common/scoped_value.h"
#include "ddl/names.h"
#include "plpgsql/capturing_client.h"
#include "session/run/statement_runner.h"
#include "session/state/session_context.h"

namespace aerolith {

Status StatementRunner::run_script_statements(std::string_view sql) {
    // A procedure or DO block in the script must not end the transaction.
    const ScopedValue frame(session_.frame(), StatementFrame{.is_multi_statement = true});
    NoVariables none;
    for (const RawStatement& raw : TRY(Parser().parse(sql))) {
        TRY(session_.eval().check_interrupts());
        if (raw.kind == ast::StatementKind::kTransaction)
            return Error(
                SqlState::kFeatureNotSupported,
                "transaction control statements are not allowed within an extension script");
        const PreparedPtr prepared = TRY(planner_.prepare_embedded(raw, sql, none));
        CallbackTarget discard([](Chunk&) { return true; });
        CapturingClient client;
        if (prepared->is_query)
            TRY(run_embedded(*prepared, {}, false, discard, nullptr));
        else
            TRY(run_embedded_utility(*prepared, {}, client));
    }
    return {};
}

Status StatementRunner::run_script(std::string_view sql) {
    Status done = run_script_statements(sql);
    if (!done.ok()) return without_position(done.take_error());
    return {};
}

}  // namespace aerolith
