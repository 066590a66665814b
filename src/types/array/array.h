#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "common/stop_point.h"
#include "types/type_info.h"
#include "types/value.h"

namespace aerolith {

/// The maximum number of dimensions of an array.
inline constexpr int kMaxArrayDimensions = 6;

/// Returns the element delimiter of the text format: ';' for box, whose text contains commas, and otherwise ','.
constexpr char array_delimiter(Oid element) {
    constexpr Oid kBox = 603;
    return element == kBox ? ';' : ',';
}

struct ArrayDimension {
    std::int32_t size;
    std::int32_t lower = 1;
    bool operator==(const ArrayDimension&) const = default;
};

/// A read-only view of an array in storage format. It copies nothing, so `bytes` must outlive it.
/// The format is little endian and starts with this header:
/// `element type u32 | dimensions u8 | has nulls u8 | 0 u16 | per dimension: size i32, lower bound i32`
/// The elements follow in row-major order, each as `size u32` (0xFFFFFFFF for NULL) and that many bytes. Fixed-width
/// values use their in-memory representation. An empty array has zero dimensions.
class ArrayView {
  public:
    explicit ArrayView(std::string_view bytes);
    Oid element_type() const { return element_; }
    const TypeInfo& element_info() const { return *info_; }
    std::size_t dimension_count() const { return dimensions_; }
    ArrayDimension dimension(std::size_t at) const;
    std::vector<ArrayDimension> dimensions() const;
    std::size_t size() const { return count_; }

    /// Iterates over the elements in storage order. next() advances to the next element, or returns false at the end.
    class Cursor {
      public:
        Cursor(Physical physical, std::string_view elements)
            : physical_(physical), rest_(elements) {}
        bool next();
        bool is_null() const { return null_; }
        Datum datum() const { return datum_; }

      private:
        Physical physical_;
        std::string_view rest_;
        bool null_ = false;
        Datum datum_;
        WorkCounter work_;
    };
    Cursor elements() const { return Cursor(info_->physical, elements_); }
    /// Returns the size of the header in bytes.
    std::size_t header_size() const { return bytes_.size() - elements_.size(); }
    /// Returns the bytes per element, including its size, if the array has `total_bytes` and all elements have the same
    /// fixed width. Returns 0 otherwise.
    std::size_t stride(std::size_t total_bytes) const;
    /// Returns the offset after the first `count` elements. Returns nullopt if the view has only a shorter part of the array.
    std::optional<std::size_t> offset_after(std::size_t count) const;
    /// Returns a cursor that starts with the element at the zero-based row-major position `place`.
    Cursor elements_from(std::size_t place) const;

  private:
    std::string_view bytes_, elements_;
    Oid element_;
    const TypeInfo* info_;
    std::size_t dimensions_, count_;
};

/// The maximum size of an array in bytes. A larger value cannot be sent or stored.
inline constexpr std::size_t kMaxArrayBytes = 0x3FFFFFFF;
/// Returns PostgreSQL's error 54000, "array size exceeds the maximum allowed".
Error array_too_large();

/// Builds an array in storage format. Add the elements in row-major order, then pass the dimensions to finish().
class ArrayBuilder {
  public:
    explicit ArrayBuilder(Oid element);
    void add(Datum value);
    void add_null();
    void add_value(const Value& value);
    std::size_t size() const { return count_; }
    /// Returns the encoded size of the elements added so far.
    std::size_t bytes() const { return elements_.size(); }
    /// Appends the result to `out` as a one-dimensional array with lower bound 1, or as an empty array if no element
    /// was added.
    void finish(std::string& out) const;
    void finish(const std::vector<ArrayDimension>& dimensions, std::string& out) const;
    /// Like finish(), but returns the result as a value of the array type `type`.
    Value to_value(Type type) const;
    Value to_value(Type type, const std::vector<ArrayDimension>& dimensions) const;

  private:
    Oid element_;
    Physical physical_;
    std::size_t count_ = 0;
    bool has_nulls_ = false;
    std::string elements_;
    WorkCounter work_;
};

/// Returns a one-dimensional text[].
Value text_array(const std::vector<std::string>& texts);

/// Appends the part of the storage format that precedes the elements.
void append_array_header(Oid element, bool has_nulls, const std::vector<ArrayDimension>& dimensions,
                         std::string& out);

/// Returns the element at `subscripts`, honoring the array's lower bounds. Returns NULL if a subscript is out of range
/// or the number of subscripts differs from the number of dimensions.
Value array_element(std::string_view array, const std::vector<std::int32_t>& subscripts);
/// The inclusive bounds of a slice in one dimension. An omitted bound defaults to the array's own.
struct ArrayBounds {
    std::int32_t lower, upper;
    bool has_lower = true, has_upper = true;
};
/// Appends the slice of `array` given by one ArrayBounds per dimension to `out`. The result's lower bounds are 1.
void array_slice(std::string_view array, const std::vector<ArrayBounds>& bounds, std::string& out);
/// Appends to `out` a copy of `array` with one element set to `value` (UPDATE t SET a[i] = v). A one-dimensional array
/// is extended with NULLs as needed. Fails with 2202E on invalid subscripts.
Status array_assign(std::string_view array, const std::vector<std::int32_t>& subscripts,
                    const Value& value, std::string& out);

/// Like array_assign(), but assigns the elements of `source`, in order, to a slice. An omitted bound defaults to the
/// array's own.
Status array_assign_slice(std::string_view array, const std::vector<ArrayBounds>& bounds,
                          std::string_view source, std::string& out);

/// Compares two arrays by their elements and then by their dimensions, returning <0, 0 or >0. NULL elements sort last.
int compare_arrays(std::string_view left, std::string_view right);

/// Appends the array's text format, as PostgreSQL's array_out() prints it.
void print_array(std::string_view array, const FormatSettings& settings, std::string& out);

/// Appends the order-preserving key of an array. `append_element` encodes each element that is not NULL.
void append_array_key(Datum value, void (*append_element)(Oid, Datum, std::string&),
                      std::string& out);

}  // namespace aerolith
