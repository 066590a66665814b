#include "common/scoped_value.h"
#include "functions/registry.h"
#include "portal/forwarding_client.h"
#include "session/backend/client_statement.h"
#include "session/monitor/memory_watch.h"
#include "session/session_impl.h"
#include "session/timed_request.h"

namespace aerolith {
namespace {

/// Captures the single value that a query returns.
class ScalarResultClient final : public ForwardingClient {
  public:
    using ForwardingClient::ForwardingClient;
    Status send_rows(const Chunk& rows, std::span<const ValueFormat>) override {
        result = rows.columns[0].value(0);
        return {};
    }
    Status complete(std::string_view) override { return {}; }

    Value result;
};

/// Returns the error for an OID that is not a built-in scalar function.
Error not_scalar(Oid oid) {
    const Registry& registry = Registry::instance();
    std::string_view name;
    auto look_in = [&](const auto& functions) {
        for (const auto& function : functions)
            if (function.spec->oid == oid) name = function.signature.name;
    };
    look_in(registry.all_aggregates());
    look_in(registry.all_sets());
    look_in(registry.all_windows());
    if (name.empty())
        return error(SqlState::kUndefinedFunction, "function with OID {} does not exist", oid);
    return error(SqlState::kFeatureNotSupported,
                 "cannot call function \"{}\" via fastpath interface", name);
}

Result<const ScalarFunction*> function_to_call(Oid oid, std::size_t arguments) {
    const ScalarFunction* function = Registry::instance().scalar(oid);
    if (!function) return not_scalar(oid);
    const std::size_t wanted = function->signature.arguments.size();
    if (arguments != wanted) {
        return error(SqlState::kProtocolViolation,
                     "function call message contains {} arguments but function requires {}",
                     arguments, wanted);
    }
    return function;
}

/// "SELECT pg_catalog.lo_close($1)"
std::string call_text(const Signature& signature) {
    std::string text =
        fmt::format("SELECT {}.{}(", signature.schema.empty() ? "pg_catalog" : signature.schema,
                    signature.name);
    for (std::size_t i = 1; i <= signature.arguments.size(); ++i) {
        const bool is_list = signature.variadic_element && i == signature.arguments.size();
        text += fmt::format("{}{}${}", i > 1 ? ", " : "", is_list ? "VARIADIC " : "", i);
    }
    return text + ")";
}

}  // namespace

Result<Value> SessionImpl::call_function(Oid oid, std::span<const ParameterValue> arguments,
                                         Client& client) {
    ScalarResultClient keeper(client);
    const ScopedValue<Client*> hears(process_.client, &keeper);
    const TimedRequest timed(*process_.activity);
    const CancelTimer timer = begin_message("fastpath function call", "");
    auto run = [&]() -> Status {
        TRY(transaction_.check_not_failed());
        TRY(check_retained_memory(process_.node, process_.use));
        ClientStatement admission(backend_, nullptr);
        TRY(admission.admit());
        TRY(transaction_.ensure());
        TRY(backend_.catalog_state().load());
        backend_.eval().set_statement_time(backend_.eval().clock_time());
        const Signature& signature = TRY(function_to_call(oid, arguments.size()))->signature;
        backend_.features().notify(&SessionHooks::begin_statement, call_text(signature));
        Portal portal;
        portal.statement = std::make_shared<Prepared>();
        portal.statement->parameters = signature.arguments;
        TRY(decode_parameters(arguments, portal));
        portal.statement =
            TRY(backend_.planner().prepare_generated(call_text(signature), portal.parameters));
        TRY(backend_.portal_runner().run_query(portal, false, keeper));
        TRY(check_end());
        return transaction_.state() == TransactionState::kImplicit ? transaction_.commit()
                                                                   : Status();
    };
    Status ran = run();
    if (!ran.ok()) transaction_.abort_statement();
    show_idle();
    if (!ran.ok()) return ran.take_error();
    return std::move(keeper.result);
}

}  // namespace aerolith
