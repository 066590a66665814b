#pragma once

#include "extensions/support/definitions.h"

// The cube extension (PostgreSQL manual, F.10): boxes of up to 100 dimensions.
namespace aerolith::cube {

inline constexpr std::size_t kMaxDimensions = 100;

/// Two opposite corners, in the order in which they were written. The stored form has both coordinates (f64) of each
/// dimension in turn. A cube's coordinates are 0 in the dimensions that it lacks.
struct Cube {
    Cube() = default;
    explicit Cube(std::string_view stored);
    /// Appends the stored form. Fails with 54000 if there are too many dimensions.
    Status store(std::string& out) const;

    void add(double of_first, double of_second) {
        first.push_back(of_first);
        second.push_back(of_second);
    }
    std::size_t size() const { return first.size(); }
    double low(std::size_t at) const { return at < size() ? std::min(second[at], first[at]) : 0; }
    double high(std::size_t at) const { return at < size() ? std::max(second[at], first[at]) : 0; }
    bool is_point() const;

    std::vector<double> first, second;
};

/// Returns an error whose detail states the limit on the number of dimensions.
Error too_many_dimensions(std::string message, SqlState state = SqlState::kProgramLimitExceeded);
/// Implements NativeType::describe.
void describe_cube(TypeInfo& type);

}  // namespace aerolith::cube
