#pragma once

#include <string>
#include <vector>

#include "functions/function.h"
#include "types/user_defined/user_defined_type.h"

// The C++ types and functions of extensions. They have no fixed OIDs: CREATE EXTENSION stores a descriptor that refers
// to the code by name, as CREATE TYPE does for the constructors of a range type. No other statement can.
namespace aerolith {

class BindContext;
class Evaluator;
struct ExecContext;
struct Expr;
struct SpatialClass;

/// A base type of an extension.
struct NativeType {
    std::string_view
        name;  ///< unique among all extensions; stored as TypeDescriptor::implementation
    /// Fills in the text and binary formats, the ordering and the type modifier functions, as for a built-in type.
    void (*describe)(TypeInfo& type) = nullptr;
    /// For a type with a text subscript: the names of the functions (type, text) and (type, text, text) that read and
    /// replace an element.
    std::string_view fetch = {}, assign = {};
    bool is_jsonb =
        false;  ///< values have the format of jsonb, which to_json() and related functions then return
    const SpatialClass* spatial = nullptr;  ///< set if a GiST index stores the bounds of the values
    /// Replaces TypeInfo::parse_typmod in a type whose modifiers include words, as in geometry(Point, 4326).
    Result<std::int32_t> (*parse_modifiers)(std::span<const std::string> modifiers) = nullptr;
    char delimiter = ',';  ///< between the elements of an array literal
};

/// An operator whose operand and result types are those of its NativeFunction.
struct NativeOperator {
    std::string name, commutator = {}, negator = {};
    std::string_view estimators = {};  ///< "eq" stands for eqsel and eqjoinsel
    /// An equivalent built-in function to call instead, so that the planner recognizes the operator.
    Oid built_in = kInvalidOid;
};

/// A C++ function of an extension. It is strict and immutable unless `traits` specifies otherwise.
struct NativeFunction {
    enum Trait : unsigned {
        kStable = 1,
        kVolatile = 2,
        kCalledOnNull = 4,
        kUsesSession = 8,  ///< immutable, but needs the session's EvalContext
        /// An aggregate that is a window function. It receives the whole partition, whatever the frame, and then its
        /// `finish` is called once for each row, in order.
        kWindow = 16,
    };

    /// `name([OUT] [parameter] type [= default], ...) -> [setof] type`. A type is the pg_type.typname of a built-in
    /// type or a type of the same extension, optionally followed by []. A default contains no comma.
    /// The catalog stores this string, so a changed declaration never matches a descriptor with the old types.
    std::string declaration;
    ScalarKernel kernel = nullptr;
    std::vector<NativeOperator> operators = {};
    unsigned traits = 0;
    decltype(SetFunctionSpec::open) open =
        nullptr;  ///< replaces `kernel` in a set-returning function
    /// Replaces `kernel` in an aggregate.
    const AggregateSpec* aggregate = nullptr;
    /// May be set with kUsesSession. If it returns false, the kernel does not use the session in the running statement,
    /// whose plan may then evaluate it on other threads and nodes.
    Result<bool> (*needs_session)(EvalContext& session) = nullptr;
    /// Called for each call that the binder has resolved. It may reject the call. If `make_evaluator` is set, it may
    /// also append constants to the arguments, which SQL can neither write nor see.
    Status (*bind)(BindContext& context, Expr& call) = nullptr;
    /// Replaces `kernel` in the executor, for a stable function that reads at the statement's snapshot.
    std::unique_ptr<Evaluator> (*make_evaluator)(const Expr& call, ExecContext& context) = nullptr;

    std::string_view name() const {
        return std::string_view(declaration).substr(0, declaration.find('('));
    }
    /// Returns whether any thread or node may evaluate the function at any time.
    bool is_pure() const {
        return (kernel || aggregate || open) && !(traits & (kStable | kVolatile | kUsesSession));
    }
    /// Returns whether the function can be part of a parallel plan.
    bool is_parallel_safe() const { return is_pure() || needs_session; }
};

/// A parsed NativeFunction::declaration. The strings point into the declaration.
struct NativeDeclaration {
    struct Parameter {
        std::string_view name, type, default_value;
        bool is_output = false;
    };
    explicit NativeDeclaration(std::string_view text);

    std::vector<Parameter> parameters;
    std::string_view result;
    bool returns_set = false;
};

/// The FunctionDescriptor::language of a native function. The body is its declaration.
inline constexpr std::string_view kNativeLanguage = "c";

/// Returns the built-in type that a declaration names, or kInvalidOid for a type of the extension.
Oid built_in_type_named(std::string_view name);
/// Returns the function with this declaration, or null if the server has none.
const NativeFunction* find_native_function(std::string_view declaration);
/// Returns a parallel-safe function in a form that needs no catalog, for a plan fragment from another node, or null if there is
/// none. In the signature, bytea stands for the extension's types.
const ScalarFunction* find_pure_native_function(std::string_view declaration);
/// Like find_pure_native_function(), for an aggregate.
const AggregateFunction* find_native_aggregate(std::string_view declaration);
/// Returns whether the aggregate has the trait NativeFunction::kWindow.
bool is_native_window_function(const AggregateSpec& aggregate);

/// Creates the TypeInfo of an extension's base type. If the server lacks `implementation`, values are shown as bytea.
std::unique_ptr<TypeInfo> make_native_type(Oid oid, std::string name, Oid array,
                                           std::string_view implementation);
/// Returns the definition of an extension's base type, or null for any other type.
const NativeType* native_type_of(const TypeInfo& type);

/// The native functions that construct values of any user-defined range or multirange type.
struct RangeConstructors {
    NativeFunction of_bounds, of_bounds_and_flags, of_no_range, of_one_range, of_ranges;
};

/// Returns the constructors. Thread-safe.
const RangeConstructors& range_constructors();

}  // namespace aerolith
