#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string_view>
#include <vector>

#include "common/arena.h"
#include "common/assert.h"
#include "types/datum.h"
#include "types/type.h"
#include "types/value.h"

namespace aerolith {

/// The maximum number of rows in a batch.
inline constexpr std::size_t kVectorSize = 2048;
/// A batch accepts no more rows once its variable-length data reaches this many bytes.
inline constexpr std::size_t kVectorBytes = 4u << 20;

/// A selection vector: row indexes into another vector. All columns of a filtered chunk share it.
using Selection = std::vector<std::uint32_t>;
using SelectionPtr = std::shared_ptr<const Selection>;

/// Uniform read access to a flat, constant or dictionary Vector. The value of row i is data[index(i)].
struct VectorView {
    const void* data = nullptr;
    const std::uint32_t* selection = nullptr;  // nullptr: row i is at index i
    const std::uint64_t* nulls = nullptr;      // bitmap of NULLs; nullptr if there are none

    std::size_t index(std::size_t row) const { return selection ? selection[row] : row; }
    bool is_null(std::size_t row) const { return nulls && is_null_at(index(row)); }
    bool is_null_at(std::size_t at) const { return nulls[at / 64] >> (at % 64) & 1; }
    template <class T>
    const T& get(std::size_t row) const {
        return static_cast<const T*>(data)[index(row)];
    }
    template <class T>
    const T& get_at(std::size_t at) const {
        return static_cast<const T*>(data)[at];
    }
};

/// Describes numerics that a Vector stores as scaled integers: each value is its integer / 10^scale.
struct DecimalForm {
    int scale = 0;
    /// An upper bound on the bit length of every integer's magnitude, including those in NULL rows. At most 63, or 127
    /// for 128-bit integers.
    int bits = 0;
};

/// One column of a batch of rows. A Vector is flat, a single constant, or a selection over another vector's values
/// (dictionary). Copies share the buffer, and only the sole owner of a buffer may write to it; reset() obtains an
/// unshared buffer. Not thread-safe while being written; afterwards it is immutable and may be shared freely.
class Vector final {
  public:
    Vector() = default;
    explicit Vector(Type type, Physical physical, std::size_t capacity = kVectorSize);
    /// Creates a flat vector, looking up the physical type of `type`.
    explicit Vector(Type type, std::size_t capacity = kVectorSize);
    static Vector constant(const Value& value);

    const Type& type() const { return type_; }
    void set_type(Type type) { type_ = type; }
    Physical physical() const { return physical_; }
    bool is_constant() const { return constant_; }
    bool is_flat() const { return !constant_ && !selection_; }
    std::size_t capacity() const;

    VectorView view() const {
        if (buffer_->needs_encoding.load(std::memory_order_acquire)) [[unlikely]]
            encode_decimals();
        return view_of(buffer_->bytes.get());
    }
    /// Like view(), but only for reading NULL flags. Avoids encoding scaled integers as numerics.
    VectorView nulls_view() const { return view_of(nullptr); }
    bool is_null(std::size_t row) const { return nulls_view().is_null(row); }
    Datum at(std::size_t row) const;
    Value value(std::size_t row) const;

    /// Returns the writable value array. REQUIRES: is_flat().
    template <class T>
    T* data() {
        ASSERT(is_flat());
        if (buffer_->has_decimals()) [[unlikely]]
            drop_decimals();
        return reinterpret_cast<T*>(buffer_->bytes.get());
    }
    void set_null(std::size_t row);
    /// Sets a row of a flat vector. The bytes of a kBytes value are copied into the vector's heap.
    void set(std::size_t row, Datum datum);
    void set_value(std::size_t row, const Value& value);
    /// Copies `bytes` into the vector's heap and returns the copy.
    std::string_view copy_bytes(std::string_view bytes);
    Arena& heap();
    /// Keeps the buffer of `other` alive as long as this vector's, so that rows may point to its bytes.
    void keep_alive(const Vector& other);
    void keep_alive(std::shared_ptr<const void> bytes);
    /// Returns the writable NULL bitmap, which is allocated and cleared on first use.
    std::uint64_t* writable_nulls();
    bool has_nulls() const { return buffer_->nulls_in_use; }

    /// Makes this numeric vector store `count` rows as scaled integers, and returns the array to fill in. Use it
    /// instead of data(). The numerics' byte encodings are produced lazily by view().
    std::int64_t* make_decimals(std::size_t count, DecimalForm form);
    /// Returns the scale and bit width of the numerics if they are stored as 64-bit scaled integers, and otherwise
    /// nullopt.
    const std::optional<DecimalForm>& decimal_form() const { return buffer_->decimal_form; }
    /// Returns a view of the scaled integers as std::int64_t. REQUIRES: decimal_form() is set.
    VectorView decimals() const { return view_of(buffer_->decimals.get()); }
    /// Like make_decimals(), but stores the numerics as 128-bit scaled integers. Read them with wide_form() and
    /// wide_decimals().
    __int128* make_wide_decimals(std::size_t count, DecimalForm form);
    const std::optional<DecimalForm>& wide_form() const { return buffer_->wide_form; }
    VectorView wide_decimals() const { return view_of(buffer_->wide_decimals.get()); }

    /// Grows the capacity to at least `capacity` rows, keeping the contents. REQUIRES: the vector is flat and is the
    /// sole owner of its buffer.
    void reserve(std::size_t capacity);
    /// Returns the number of bytes allocated by this vector's buffer, excluding buffers that it only keeps alive.
    std::size_t bytes_reserved() const;

    /// Makes this an empty flat vector of the same type. Reuses the buffer if no other vector shares it.
    void reset();

    /// Returns a vector of the rows listed in `selection`, without copying values.
    Vector slice(const SelectionPtr& selection) const;
    /// Marks the first `entries` rows as a dictionary. They must all be initialized (to a value or NULL), and the
    /// vector must not be modified afterwards. A result computed for one entry then applies to every row of every slice
    /// that refers to it.
    /// REQUIRES: the vector is flat and the sole owner of its buffer, and entries <= kVectorSize.
    void seal_as_dictionary(std::size_t entries);
    /// Returns the number of dictionary entries if this is a slice of a sealed dictionary, and otherwise 0.
    /// view().selection then holds the dictionary codes.
    std::size_t dictionary_size() const;
    /// Returns the dictionary entries; dictionary().slice(codes()) equals this vector. REQUIRES: dictionary_size() > 0.
    Vector dictionary() const;
    const SelectionPtr& codes() const { return selection_; }
    bool shares_buffer(const Vector& other) const { return buffer_ == other.buffer_; }

    /// Returns a flat, compact copy of the first `count` rows.
    Vector flatten(std::size_t count) const;

  private:
    struct Buffer {
        Buffer(std::size_t width, std::size_t capacity);
        ~Buffer();

        std::unique_ptr<char[]> bytes;
        std::size_t capacity;
        std::unique_ptr<std::uint64_t[]> nulls;
        bool nulls_in_use = false;
        // True while the scaled integers have not been encoded as numerics into `bytes`.
        std::atomic<bool> needs_encoding{false};
        std::optional<DecimalForm> decimal_form, wide_form;  // at most one is set
        std::size_t dictionary_size = 0, decimal_count = 0;
        std::unique_ptr<Arena> heap;
        std::vector<std::shared_ptr<const void>> kept_alive;
        std::unique_ptr<std::int64_t[]> decimals;
        std::unique_ptr<__int128[]> wide_decimals;
        std::mutex encoding;

        bool has_decimals() const { return decimal_form || wide_form; }
    };
    friend struct Chunk;
    static const std::uint32_t kAllZero[kVectorSize];

    VectorView view_of(const void* data) const {
        const std::uint32_t* selection = selection_ ? selection_->data() : nullptr;
        return {data, constant_ ? kAllZero : selection,
                buffer_->nulls_in_use ? buffer_->nulls.get() : nullptr};
    }
    void encode_decimals() const;
    void drop_decimals();

    Type type_;
    Physical physical_ = Physical::kInt64;
    bool constant_ = false;
    std::shared_ptr<Buffer> buffer_;
    SelectionPtr selection_;
};

/// Copies rows [from, from + count) of `source` to `target`, starting at row `at`. Variable-length data is copied into
/// the heap of `target`.
void copy_rows(const Vector& source, std::size_t from, std::size_t count, Vector& target,
               std::size_t at);

/// A batch of rows: columns of equal length.
struct Chunk {
    std::vector<Vector> columns;
    std::size_t size = 0;

    /// Keeps only the rows listed in `selection`, in every column, without copying values.
    void select(const SelectionPtr& selection);
    std::size_t column_count() const { return columns.size(); }
};

}  // namespace aerolith
