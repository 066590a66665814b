#pragma once

#include <span>
#include <string_view>

#include "catalog/spatial/extent.h"
#include "types/datum.h"
#include "types/type.h"

namespace aerolith {

struct RangeTypeInfo;

/// An operator or function that a spatial index supports. Its first two arguments are the indexed value and the
/// operand, in either order. The scan evaluates the call again for each row that passes the test.
struct SpatialCall {
    std::string_view name;          ///< of a built-in operator or of a NativeFunction
    SpatialTest on_left, on_right;  ///< by the side of the indexed value
    /// A third argument of type double precision widens the operand, whose extent has two axes.
    bool has_distance = false;
};

/// The operator class of a spatial index column: how its values are bounded, and which calls search the index. See
/// docs/internals/adding-a-spatial-type.md.
struct SpatialClass {
    /// Returns the bounds of a value of `type`, given its bytes. They are stored, so they can never change.
    Extent (*extent)(Oid type, std::string_view value) = nullptr;
    std::span<const SpatialCall> calls;
    /// True if the values have no sort order, so that GiST and SP-GiST use this class without its name.
    bool is_unordered = true;
    std::string_view same = "=";  ///< the operator that is true for identical values
    /// The operator or function, if any, whose result is at least the Euclidean distance between the extents of its two
    /// arguments. For an empty value, it returns NULL.
    std::string_view distance = {};
    /// Replaces `extent` for the operand of a search, if the calls round their arguments.
    Extent (*operand_extent)(Oid type, std::string_view value) = nullptr;
};

/// Returns the class of a range, a network, a shape or a NativeType that has one, and otherwise null.
const SpatialClass* spatial_class_of(Oid type);

/// Returns whether the type `indexed` has a class, and values of the type `operand` have extents in the same space.
bool is_spatial_operand(Oid indexed, Oid operand);

/// Returns how the call `name` searches a column of the type `indexed` for an operand of the type `operand`, or null if
/// it cannot.
const SpatialCall* find_spatial_call(std::string_view name, Oid indexed, Oid operand);

/// Returns the bounding interval or box of a non-NULL value. A type without a class counts as the element type of a
/// range.
Extent extent_of(Oid type, Datum value);

/// Computes the extents of the non-NULL values of one type.
class ExtentReader {
  public:
    /// Reads as extent_of() does.
    explicit ExtentReader(Oid type);
    /// Reads operands that are compared with values of the type `indexed`. The position of a string depends on the
    /// collation of the indexed range type.
    ExtentReader(Oid type, Oid indexed);

    Extent operator()(Datum value) const;

  private:
    Oid type_;
    decltype(SpatialClass::extent) extent_ = nullptr;
    const RangeTypeInfo* range_ = nullptr;  // of which the values are elements
};

}  // namespace aerolith
