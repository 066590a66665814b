#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "functions/eval_context.h"
#include "types/vector.h"

namespace aerolith {

enum class Volatility : char { kImmutable = 'i', kStable = 's', kVolatile = 'v' };
enum class Nulls : std::uint8_t {
    kReturnNull,  // strict: a NULL argument yields NULL
    kCalled,      // the kernel handles NULL arguments itself
};

/// Evaluates a function for `count` rows. `out` is an empty flat vector of the result type with capacity for `count`
/// rows; the kernel either fills or replaces it. Constant arguments are passed as constant vectors.
using ScalarKernel = Status (*)(EvalContext& context, std::span<const Vector> arguments,
                                std::size_t count, Vector& out);

/// Defines a built-in scalar function: its signature, kernel, documentation and example. The signature uses SQL type
/// names, and pseudo-types such as anyelement are resolved by PostgreSQL's rules. A variadic function is written as
/// "concat(variadic \"any\") -> text". An unqualified name belongs to pg_catalog.
struct FunctionSpec {
    Oid oid = kInvalidOid;  // PostgreSQL's pg_proc OID
    std::string_view signature;
    Volatility volatility = Volatility::kImmutable;
    Nulls nulls = Nulls::kReturnNull;
    /// One-line description for the reference manual.
    std::string_view summary;
    /// True for a stable function that depends only on its arguments, the statement's timestamps and the
    /// FormatSettings.
    bool format_dependent = false;
    /// True for a volatile function that shares state with other calls in the same statement, so that the order of the
    /// calls matters.
    bool in_turn = false;
    /// A query and its single result value as text, which is run as a test. Empty for functions that implement
    /// operators or casts.
    struct Example {
        std::string_view query, result;
    } example;
    ScalarKernel kernel = nullptr;
};

/// The parsed signature of a function of any kind. Built-in signatures are parsed once, when the Registry is built.
struct Signature {
    std::string_view schema;  // empty means pg_catalog
    std::string_view name;
    std::vector<Oid> arguments;
    Oid result = kInvalidOid;
    // Element type of the variadic last argument; type_oid::kAny for VARIADIC "any".
    Oid variadic_element = kInvalidOid;
    std::uint16_t defaults = 0;  // number of trailing arguments that have defaults
    bool returns_set = false;
};

struct Routine;  // catalog/routine.h

/// A built-in or user-defined scalar function.
struct ScalarFunction {
    const FunctionSpec* spec;
    Signature signature;
    /// Set only for a user-defined function. Without a kernel, it is called through `call_body`, if that is set, and
    /// otherwise through EvalContext::call_routine().
    const Routine* routine = nullptr;
    /// Like a ScalarKernel, for a self-contained routine.
    Status (*call_body)(const Routine& routine, EvalContext& context,
                        std::span<const Vector> arguments, std::size_t count,
                        Vector& out) = nullptr;
};

/// A binary or prefix operator and the function that implements it. `left` is kInvalidOid for a prefix operator.
struct OperatorSpec {
    Oid oid;
    std::string_view name;
    Oid left, right, result;
    Oid function;  // pg_proc OID
    Oid commutator = kInvalidOid;
    Oid negator = kInvalidOid;
    /// Determines how the planner estimates the operator's selectivity and whether an ordered index can evaluate it.
    enum class Kind : std::uint8_t {
        kOther,
        kEqual,
        kNotEqual,
        kLess,
        kLessEqual,
        kGreater,
        kGreaterEqual,
        kLike,
        kContains
    } kind = Kind::kOther;
};

enum class CastContext : char { kImplicit = 'i', kAssignment = 'a', kExplicit = 'e' };
enum class CastMethod : char { kFunction = 'f', kBinary = 'b', kInOut = 'i' };

/// A built-in cast, corresponding to a row of pg_cast.
struct CastSpec {
    Oid source, target;
    CastContext context;
    CastMethod method;
    Oid function = kInvalidOid;  // the cast function, if `method` is kFunction
};

/// Defines an aggregate function. The transition state of a group is `state_size` plain bytes in an arena. A state that
/// grows allocates from the same arena, so it needs no destructor.
struct AggregateSpec {
    Oid oid = kInvalidOid;
    std::string_view signature;
    std::string_view summary;
    FunctionSpec::Example example;
    std::uint32_t state_size = 0;
    /// True for an ordered-set aggregate (WITHIN GROUP), whose input is sorted by the last argument.
    bool ordered_set = false;
    /// Rows with a NULL argument are skipped before `update` (PostgreSQL's strict transition
    /// functions).
    bool skips_nulls = true;
    void (*initialise)(std::byte* state) = nullptr;
    /// Adds `count` input rows, row i to states[i].
    Status (*update)(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                     std::byte* const* states, Arena& arena) = nullptr;
    /// Like `update`, but adds all rows to one state. If null, the caller uses `update`.
    Status (*update_one)(std::span<const Vector> arguments, std::size_t count, std::byte* state,
                         Arena& arena) = nullptr;
    /// Merges the state `from` into `into`, for parallel and distributed aggregation. Null if the aggregate does not
    /// support partial aggregation.
    Status (*combine)(EvalContext& context, const std::byte* from, std::byte* into,
                      Arena& arena) = nullptr;
    /// Stores the final value of `state` in row `row` of `out`.
    Status (*finish)(EvalContext& context, const std::byte* state, Vector& out,
                     std::size_t row) = nullptr;
    /// Serializes a state for transfer to another node. Null if the state cannot be serialized.
    void (*encode)(const std::byte* state, std::string& out) = nullptr;
    /// Deserializes the output of `encode` into a newly initialized state.
    Status (*decode)(std::string_view in, std::byte* state, Arena& arena) = nullptr;
};

/// Returns true if the aggregate's result may depend on the order of its input rows, as a floating-point sum does.
/// `result` is the result type.
inline bool depends_on_input_order(const AggregateSpec& aggregate, Oid result) {
    return !aggregate.combine || result == type_oid::kFloat4 || result == type_oid::kFloat8;
}

struct AggregateFunction {
    const AggregateSpec* spec;
    Signature signature;
};

/// Identifies a built-in window function. The executor implements each kind.
enum class WindowKind : std::uint8_t {
    kRowNumber,
    kRank,
    kDenseRank,
    kPercentRank,
    kCumeDist,
    kNtile,
    kLag,
    kLead,
    kFirstValue,
    kLastValue,
    kNthValue,
};

struct WindowSpec {
    Oid oid = kInvalidOid;
    std::string_view signature;
    WindowKind kind = WindowKind::kRowNumber;
    std::string_view summary;
};

struct WindowFunction {
    const WindowSpec* spec;
    Signature signature;
};

/// Produces the rows of one call of a set-returning function.
class SetSource {
  public:
    virtual ~SetSource() = default;
    /// Declares one column of the column definition list, as in AS t(a int, b text). Called before the first next().
    virtual void define_column(std::string_view, Type) {}
    /// Fills `out` with up to kVectorSize rows. An empty chunk marks the end.
    virtual Status next(EvalContext& context, Chunk& out) = 0;
};

/// Produces the rows of many calls of a set-returning function, in call order. Suits functions that return few rows per
/// call.
class BatchSetSource {
  public:
    virtual ~BatchSetSource() = default;
    /// Fills the empty columns of `out` and, for each row, appends to `calls` the index of the call that produced it.
    /// An empty chunk marks the end.
    virtual Status next(Chunk& out, Selection& calls) = 0;
};

/// Defines a built-in set-returning function.
struct SetFunctionSpec {
    Oid oid = kInvalidOid;
    std::string_view signature;  // "generate_series(integer, integer) -> setof integer"
    std::string_view summary;
    FunctionSpec::Example example;
    /// Names and types of the result columns. If empty, the result has one column, named after the function.
    std::span<const std::pair<std::string_view, Oid>> columns;
    Volatility volatility = Volatility::kImmutable;
    Nulls nulls = Nulls::kReturnNull;  // kReturnNull: a NULL argument yields no rows
    // Accepts a column definition list; see SetSource::define_column()
    bool takes_definitions = false;
    Result<std::unique_ptr<SetSource>> (*open)(EvalContext& context,
                                               std::span<const Value> arguments) = nullptr;
    /// Alternative to `open` that evaluates `count` calls at once. It must handle NULL arguments itself and may use
    /// only the format settings of `context`.
    std::unique_ptr<BatchSetSource> (*open_batch)(EvalContext& context,
                                                  std::vector<Vector> arguments,
                                                  std::size_t count) = nullptr;
};

struct SetFunction {
    const SetFunctionSpec* spec;
    Signature signature;
    const Routine* routine = nullptr;  // set only for a user-defined function
};

/// Evaluates a built-in or user-defined function for `count` rows and stores the results in `out`.
Status call_function(const ScalarFunction& function, EvalContext& context,
                     std::span<const Vector> arguments, std::size_t count, Vector& out);
/// Calls a built-in or user-defined set-returning function once and returns the source of its rows.
Result<std::unique_ptr<SetSource>> open_set(const SetFunction& function, EvalContext& context,
                                            std::span<const Value> arguments);

}  // namespace aerolith
