#pragma once

#include <fmt/format.h>

#include <array>
#include <deque>

#include "functions/spec.h"

namespace aerolith {

/// The functions behind `n` related operators, such as + - * /, for one pair of operand types.
template <std::size_t n>
struct OperatorGroup {
    std::string_view signature;  ///< {} stands for the operator's part of the function name
    std::array<Oid, n> oids;
    std::array<ScalarKernel, n> kernels;
    bool is_format_dependent = false;
};

/// The names of + - * / in PostgreSQL's functions.
inline constexpr std::string_view kArithmeticNames[] = {"pl", "mi", "mul", "div"};

/// A list of functions that consists of the members of operator groups, followed by other functions.
class ExpandedGroups {
  public:
    /// `names` has each operator's part of the function name, in the order of a group's OIDs and kernels.
    template <std::size_t n, std::size_t count>
    ExpandedGroups(const std::string_view (&names)[n], const OperatorGroup<n> (&groups)[count],
                   std::span<const FunctionSpec> others) {
        for (const OperatorGroup<n>& group : groups) {
            for (std::size_t i = 0; i < n; ++i) {
                signatures_.push_back(fmt::format(fmt::runtime(group.signature), names[i]));
                const FunctionSpec spec =
                    internal(group.oids[i], signatures_.back(), group.kernels[i]);
                specs_.push_back(group.is_format_dependent ? format_dependent(spec) : spec);
            }
        }
        specs_.insert(specs_.end(), others.begin(), others.end());
    }

    std::span<const FunctionSpec> specs() const { return specs_; }

  private:
    std::deque<std::string> signatures_;
    std::vector<FunctionSpec> specs_;
};

}  // namespace aerolith
