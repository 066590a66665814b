#pragma once

#include <tuple>

#include "catalog/native_code.h"
#include "extensions/postgis/libraries/geos.h"
#include "extensions/postgis/libraries/reference_systems.h"
#include "extensions/postgis/model/stored.h"
#include "functions/set/value_rows.h"

// Turns plain C++ functions into SQL functions. A parameter has a type that Call::read() accepts, and a result one that
// Call::set() accepts. A std::optional parameter is empty if the argument is NULL or the overload lacks it, and an
// empty result is NULL. Parameters of the types Call& and Geos& consume no argument.
namespace aerolith::postgis {

/// The named fields of a composite result.
using Fields = std::vector<std::pair<std::string_view, Value>>;

/// The arguments and the result of one row. It lives for a batch of rows.
class Call {
  public:
    Call(EvalContext& context, std::span<const Vector> arguments, Vector* out)
        : context(context), arguments_(arguments), out_(out) {}

    void move_to(std::size_t row) { row_ = row, next_ = 0; }
    /// Skips the next argument and returns true if it is NULL or absent.
    bool skip_missing();
    void read(Geometry& value);  ///< also from text
    void read(Stored& value);
    void read(std::vector<Geometry>& value);  ///< from an array, without its NULLs
    void read(SpatialBox& value);
    void read(Spheroid& value);
    void read(double& value) { value = take().as<double>(); }
    void read(std::int32_t& value) { value = take().as<std::int32_t>(); }
    void read(bool& value) { value = take().as<bool>(); }
    void read(std::string_view& value) { value = take().as<std::string_view>(); }
    void read(Value& value) { value = arguments_[next_++].value(row_); }

    void set(const Geometry& value);
    void set(const std::vector<Geometry>& value);
    void set(const SpatialBox& value);
    void set(const Fields& value);
    void set(const std::string& value) { set(std::string_view(value)); }
    void set(std::string_view value) { out_->set(row_, Datum::of(value)); }
    template <class T>
    requires std::is_arithmetic_v<T>
    void set(T value) { out_->set(row_, Datum::of(value)); }
    template <class T>
    void set(const std::optional<T>& value) {
        value ? set(*value) : out_->set_null(row_);
    }

    /// Returns a value with the type of the first geometry argument.
    Value value_of(const Geometry& geometry) const;
    Geos& geos() { return geos_ ? *geos_ : geos_.emplace(); }
    /// Returns an object that the function keeps for the batch.
    template <class T>
    T& kept() {
        if (!kept_) kept_ = std::make_shared<T>();
        return *static_cast<T*>(kept_.get());
    }
    void notice(std::string message);

    EvalContext& context;

  private:
    Datum take() { return arguments_[next_++].at(row_); }

    const std::span<const Vector> arguments_;
    Vector* const out_;
    std::size_t row_ = 0, next_ = 0;
    std::optional<Geos> geos_;
    std::shared_ptr<void> kept_;  // may hold objects of geos_
    std::string bytes_;
};

Value stored_value(const Geometry& geometry, Type type);
/// Stores geometries in an array result.
void set_geometries(const std::vector<Geometry>& geometries, Vector& out, std::size_t row);

namespace binding {

template <class T>
struct Parameter {
    static constexpr bool kIsRequired = true;
    static T read(Call& call) {
        T value;
        call.read(value);
        return value;
    }
};
template <class T>
struct Parameter<std::optional<T>> {
    static constexpr bool kIsRequired = false;
    static std::optional<T> read(Call& call) {
        return call.skip_missing() ? std::optional<T>() : Parameter<T>::read(call);
    }
};
template <>
struct Parameter<Call> {
    static constexpr bool kIsRequired = false;
    static Call& read(Call& call) { return call; }
};
template <>
struct Parameter<Geos> {
    static constexpr bool kIsRequired = false;
    static Geos& read(Call& call) { return call.geos(); }
};

template <class R, class... Args>
R invoke(Call& call, R (*function)(Args...)) {
    // Braces fix the order of evaluation.
    return std::apply(function,
                      std::tuple<decltype(Parameter<std::remove_cvref_t<Args>>::read(call))...>{
                          Parameter<std::remove_cvref_t<Args>>::read(call)...});
}

using Erased = void (*)();
/// Calls `row_function` for each row in which none of the first `required` arguments is NULL.
Status each_row(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                Vector& out, std::size_t required, void (*row_function)(Call&, Erased),
                Erased function);

/// Is instantiated once for each signature, and not for each function.
template <class R, class... Args>
[[gnu::noinline]] Status run(EvalContext& context, std::span<const Vector> arguments,
                             std::size_t count, Vector& out, R (*function)(Args...),
                             bool is_strict) {
    constexpr std::size_t kRequired = (Parameter<std::remove_cvref_t<Args>>::kIsRequired + ... + 0);
    return each_row(
        context, arguments, count, out, is_strict ? arguments.size() : kRequired,
        [](Call& call, Erased erased) {
            call.set(invoke(call, reinterpret_cast<R (*)(Args...)>(erased)));
        },
        reinterpret_cast<Erased>(function));
}

template <auto function, bool is_strict>
Status kernel(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
              Vector& out) {
    return run(context, arguments, count, out, function, is_strict);
}

template <auto function>
Result<std::unique_ptr<SetSource>> open(EvalContext& context, std::span<const Value> values) {
    std::vector<Vector> arguments;
    for (const Value& value : values) arguments.push_back(Vector::constant(value));
    Call call(context, arguments, nullptr);
    return caught([&] { return invoke(call, function); });
}

}  // namespace binding

/// One or more SQL functions. `declaration` is a NativeFunction::declaration with three abbreviations:
///   - "a|b(...)" declares both names;
///   - ";" in place of a comma marks where a shorter overload ends;
///   - "$" stands for each of the comma-separated `types`.
struct Definition {
    std::string_view declaration;
    std::string_view types = "$";
    ScalarKernel kernel = nullptr;
    unsigned traits = 0;
    std::string_view operator_name = {}, commutator = {};
    decltype(SetFunctionSpec::open) open = nullptr;
    const AggregateSpec* aggregate = nullptr;

    constexpr Definition with(unsigned trait) const {
        Definition copy = *this;
        copy.traits |= trait;
        return copy;
    }
};
using Definitions = std::span<const Definition>;

inline constexpr std::string_view kBothTypes = "geometry, geography", kWithText = "geometry, text",
                                  kAllTypes = "geometry, geography, text";

/// Defines functions that return NULL if an argument is NULL.
template <auto function>
constexpr Definition strict(std::string_view declaration, std::string_view types = "$") {
    return {declaration, types, binding::kernel<function, true>};
}
/// Defines functions whose optional parameters accept NULL. These follow all other parameters.
template <auto function>
constexpr Definition lenient(std::string_view declaration, std::string_view types = "$") {
    return {declaration, types, binding::kernel<function, false>, NativeFunction::kCalledOnNull};
}
template <auto function>
constexpr Definition operation(std::string_view declaration, std::string_view name,
                               std::string_view commutator = {}) {
    return {declaration, "$", binding::kernel<function, true>, 0, name, commutator};
}
/// `function` returns a std::unique_ptr<SetSource>.
template <auto function>
constexpr Definition row_set(std::string_view declaration) {
    return {.declaration = declaration, .open = binding::open<function>};
}

/// Returns whether spatial_ref_sys has rows that are not built in. Only they make a function use the session.
Result<bool> has_user_systems(EvalContext& session);

// Each of these is defined in the file of that name.
Definitions accessors();
Definitions aggregates();
Definitions constructors();
Definitions conversions();
Definitions editors();
Definitions geodetic();
Definitions linear_referencing();
Definitions measures();
Definitions operators();
Definitions overlays();
Definitions predicates();
Definitions processing();
Definitions simplification();
Definitions tiles();

}  // namespace aerolith::postgis
