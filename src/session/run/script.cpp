#include "session/run/script.h"

#include "common/scoped_value.h"
#include "ddl/names.h"
#include "plpgsql/capturing_client.h"
#include "session/backend/backend.h"
#include "session/run/embedded_statements.h"

namespace aerolith {
namespace {

struct ScriptVariables final : Variables {
    Result<std::optional<Variable>> find(std::span<const std::string_view>) override {
        return std::optional<Variable>();
    }
};

struct DiscardedScriptRows final : PushTarget {
    Result<bool> push(Chunk&) override { return true; }
};

Status run_script_statements(std::string_view sql, Backend& backend) {
    // A procedure or DO block in the script must not end the transaction.
    const ScopedValue frame(backend.frame(), StatementFrame{.is_multi_statement = true});
    ScriptVariables none;
    for (const RawStatement& raw : TRY(Parser().parse(sql))) {
        TRY(backend.eval().check_interrupts());
        if (raw.kind == ast::StatementKind::kTransaction)
            return Error(
                SqlState::kFeatureNotSupported,
                "transaction control statements are not allowed within an extension script");
        const PreparedPtr prepared = TRY(make_embedded(raw, sql, none, {}, backend));
        DiscardedScriptRows rows;
        CapturingClient client;
        if (prepared->is_query)
            TRY(run_embedded(*prepared, {}, false, rows, nullptr, backend));
        else
            TRY(run_embedded_utility(*prepared, {}, client, backend));
    }
    return {};
}

}  // namespace

Status run_extension_script(std::string_view sql, Backend& backend) {
    Status done = run_script_statements(sql, backend);
    if (!done.ok()) return without_position(done.take_error());
    return {};
}

}  // namespace aerolith
