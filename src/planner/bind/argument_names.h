#pragma once

#include "catalog/function_descriptor.h"
#include "planner/bind/variables.h"

namespace aerolith {

/// The inputs of a function of language SQL, each a parameter of its number.
class ArgumentNames final : public Variables {
  public:
    explicit ArgumentNames(const FunctionDescriptor& function) : function_(function) {}

    Result<std::optional<Variable>> find(std::span<const std::string_view> name) override {
        if (name.size() == 2 && name[0] != function_.name) return std::optional<Variable>();
        if (name.size() > 2) return std::optional<Variable>();
        std::uint32_t number = 0;
        for (const FunctionParameter& parameter : function_.parameters) {
            if (!parameter.is_input()) continue;
            if (parameter.name == name.back())
                return std::optional(
                    Variable{parameter.name, false, {{parameter.name, number, {parameter.type}}}});
            ++number;
        }
        return std::optional<Variable>();
    }
    std::vector<Oid> parameter_types() const override { return function_.input_types(); }
    Conflict conflict() const override { return Conflict::kColumn; }

  private:
    const FunctionDescriptor& function_;
};

}  // namespace aerolith
