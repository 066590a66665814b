#pragma once

#include <utility>

namespace aerolith {

/// Saves a variable, optionally assigns a new value, and restores the saved value when the scope exits.
template <typename T>
class ScopedValue {
  public:
    explicit ScopedValue(T& variable) : variable_(variable), outer_(variable) {}
    ScopedValue(T& variable, T value)
        : variable_(variable), outer_(std::exchange(variable, std::move(value))) {}
    ~ScopedValue() { variable_ = std::move(outer_); }
    ScopedValue(const ScopedValue&) = delete;
    ScopedValue& operator=(const ScopedValue&) = delete;
    const T& outer() const { return outer_; }

  private:
    T& variable_;
    T outer_;
};

}  // namespace aerolith
