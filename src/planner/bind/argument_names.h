#pragma once

#include "catalog/function_descriptor.h"
#include "planner/bind/variables.h"

namespace aerolith {

/// Returns the input parameters of a routine, in the order of $1, $2, ...
inline std::vector<BoundParameter> input_parameters(const FunctionDescriptor& routine) {
    std::vector<BoundParameter> inputs;
    for (const FunctionParameter& parameter : routine.parameters)
        if (parameter.is_input()) inputs.push_back({parameter.name, parameter.type});
    return inputs;
}

/// Resolves the names of a SQL function's input parameters to $1, $2, ... A column takes precedence over a parameter of
/// the same name.
class ArgumentNames final : public Variables {
  public:
    ArgumentNames(std::string function, std::vector<BoundParameter> inputs)
        : function_(std::move(function)), inputs_(std::move(inputs)) {}

    Result<std::optional<Variable>> find(std::span<const std::string_view> name) override {
        const auto found = std::ranges::find(inputs_, name.back(), &BoundParameter::name);
        if (found == inputs_.end() || name.size() > 2 || (name.size() == 2 && name[0] != function_))
            return std::optional<Variable>();
        const auto number = static_cast<std::uint32_t>(found - inputs_.begin());
        return std::optional(Variable{found->name, false, {{found->name, number, {found->type}}}});
    }
    std::vector<Oid> parameter_types() const override {
        std::vector<Oid> types(inputs_.size());
        std::ranges::transform(inputs_, types.begin(), &BoundParameter::type);
        return types;
    }
    Conflict conflict() const override { return Conflict::kColumn; }

  private:
    const std::string function_;
    const std::vector<BoundParameter> inputs_;
};

}  // namespace aerolith
