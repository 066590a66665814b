#include "functions/eval_context.h"
#include "functions/function.h"
#include "functions/registry.h"
#include "types/range/user_order.h"

namespace aerolith {
namespace {

class OneCall final : public SetSource {
  public:
    explicit OneCall(std::unique_ptr<BatchSetSource> rows) : rows_(std::move(rows)) {}
    Status next(EvalContext&, Chunk& out) override {
        Selection calls;
        return rows_->next(out, calls);
    }

  private:
    std::unique_ptr<BatchSetSource> rows_;
};

}  // namespace

Status call_function(const ScalarFunction& function, EvalContext& context,
                     std::span<const Vector> arguments, std::size_t count, Vector& out) {
    if (function.call_body)
        return function.call_body(*function.routine, context, arguments, count, out);
    if (!function.spec->kernel)
        return context.call_routine(*function.routine, arguments, count, out);
    if (function.spec->volatility == Volatility::kVolatile)
        TRY(context.before_volatile_call(function.signature.name));
    return catch_bound_failure(
        [&] { return function.spec->kernel(context, arguments, count, out); });
}

Result<std::unique_ptr<SetSource>> open_set(const SetFunction& function, EvalContext& context,
                                            std::span<const Value> arguments) {
    if (function.spec->open && function.spec->volatility == Volatility::kVolatile)
        TRY(context.before_volatile_call(function.signature.name));
    if (function.spec->open) return function.spec->open(context, arguments);
    if (function.routine) return context.open_routine(*function.routine, arguments);
    std::vector<Vector> constants;
    for (const Value& argument : arguments) constants.push_back(Vector::constant(argument));
    return std::unique_ptr<SetSource>(
        std::make_unique<OneCall>(function.spec->open_batch(context, std::move(constants), 1)));
}

Status EvalContext::call_routine(const Routine&, std::span<const Vector>, std::size_t, Vector&) {
    return Error(SqlState::kFeatureNotSupported,
                 "user-defined functions cannot be called in this context");
}

Result<Backend*> EvalContext::session() {
    return Error(SqlState::kFeatureNotSupported, "this function cannot be called in this context");
}
Result<Oid> EvalContext::role_oid(std::string_view) {
    return session().take_error();
}
Result<bool> EvalContext::has_user_parser(const std::vector<Value>&) {
    return session().take_error();
}
Result<std::string> EvalContext::reset_setting(std::string_view, bool) {
    return session().take_error();
}

Result<Value> EvalContext::call_built_in(Oid oid, const std::vector<Value>& arguments) {
    const ScalarFunction* function = Registry::instance().scalar(oid);
    if (!function)
        return error(SqlState::kFeatureNotSupported, "function {} is not available", oid);
    std::vector<Vector> constants;
    for (const Value& argument : arguments) constants.push_back(Vector::constant(argument));
    Vector out({function->signature.result}, 1);
    TRY(call_function(*function, *this, constants, 1, out));
    return out.value(0);
}

Result<std::unique_ptr<SetSource>> EvalContext::open_routine(const Routine&,
                                                             std::span<const Value>) {
    return Error(SqlState::kFeatureNotSupported,
                 "user-defined functions cannot be called in this context");
}

bool EvalContext::may_show(Oid, std::span<const std::int16_t>) {
    return true;
}
Result<bool> EvalContext::read_query(std::string_view, std::span<const Oid>,
                                     const std::function<Status(const Chunk&)>&) {
    return Error(SqlState::kFeatureNotSupported, "functions cannot run queries in this context");
}

Status EvalContext::check_domain(Oid, const Vector&, std::size_t) {
    return Error(SqlState::kFeatureNotSupported,
                 "domain constraints cannot be checked in this context");
}

}  // namespace aerolith
