// The language concat: a function returns its body, followed by its arguments.
#include "session/feature.h"
#include "plpgsql/compile.h"

namespace aerolith {
namespace {

class ConcatBody final : public plpgsql::Step {
  public:
    explicit ConcatBody(std::string text) : Step(1), text_(std::move(text)) {}
    std::string_view name() const override { return "concatenation"; }

    Result<plpgsql::Flow> run(plpgsql::Activation& call) override {
        std::string result = text_;
        for (const std::uint32_t argument : call.program.arguments) {
            const Value value = TRY(call.sql.convert(call.value_of(argument), {type_oid::kText}));
            if (value.is_null())
                return Error(SqlState::kNullValueNotAllowed, "an argument is null");
            result += value.as<std::string_view>();
        }
        call.result = Value::text(result);
        return plpgsql::Flow::kReturn;
    }

  private:
    const std::string text_;
};

Status validate_concat(FunctionDescriptor& function, std::string_view symbol,
                       const Catalog& catalog) {
    if (function.result != type_oid::kText || function.returns_set || !function.outputs().empty())
        return Error(SqlState::kInvalidFunctionDefinition, "concat functions must return text");
    return validate_signature(function, symbol, catalog);
}

Status read_concat(const FunctionDescriptor& function, plpgsql::Compiler& compiler) {
    compiler.program().body = std::make_unique<ConcatBody>(function.body);
    return {};
}

Result<std::shared_ptr<plpgsql::Program>> compile_concat(const FunctionDescriptor& function,
                                                         std::vector<Oid> types, FunctionSql& sql,
                                                         bool checks) {
    return compile_with(read_concat, function, std::move(types), sql, checks);
}

}  // namespace

Feature language_feature() {
    return {.languages = {{.oid = 15998,
                           .name = "concat",
                           .validate = validate_concat,
                           .compile = compile_concat}}};
}

}  // namespace aerolith
