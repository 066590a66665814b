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

/// Rows of a batch at most.
inline constexpr std::size_t kVectorSize = 2048;
/// Bytes of its texts from which on no more rows go into it.
inline constexpr std::size_t kVectorBytes = 4u << 20;

/// Row numbers into another vector, shared by all columns of a filtered chunk.
using Selection = std::vector<std::uint32_t>;
using SelectionPtr = std::shared_ptr<const Selection>;

/// One reading form of every vector kind: value of row i is data[index(i)].
struct VectorView {
    const void* data = nullptr;
    const std::uint32_t* selection = nullptr;  // null: identity
    const std::uint64_t* nulls = nullptr;      // bit set = NULL; null: no NULLs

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

/// What numerics have in common that a vector holds as integers: each is its integer / 10^scale.
struct DecimalForm {
    int scale = 0;
    int bits =
        0;  ///< no magnitude takes more, behind NULLs neither; at most 63, or 127 of wide ones
};

/// A column of a batch: flat values, one constant, or a selection of another vector (dictionary).
/// Copies share the buffer; only the holder of the single reference may write (reset() gives it
/// one). Not thread-safe while written; immutable and freely shared afterwards.
class Vector final {
  public:
    Vector() = default;
    explicit Vector(Type type, Physical physical, std::size_t capacity = kVectorSize);
    /// Looks the physical form up in the type table.
    explicit Vector(Type type, std::size_t capacity = kVectorSize);
    static Vector constant(const Value& value);

    const Type& type() const { return type_; }
    void set_type(Type type) { type_ = type; }
    Physical physical() const { return physical_; }
    bool is_constant() const { return constant_; }
    bool is_flat() const { return !constant_ && !selection_; }
    std::size_t capacity() const;

    VectorView view() const {
        if (buffer_->lacks_bytes.load(std::memory_order_acquire)) [[unlikely]]
            encode_decimals();
        return view_of(buffer_->bytes.get());
    }
    /// The same without values, which may cost less.
    VectorView nulls_view() const { return view_of(nullptr); }
    bool is_null(std::size_t row) const { return nulls_view().is_null(row); }
    Datum at(std::size_t row) const;
    Value value(std::size_t row) const;

    /// Writing, flat vectors only. Bytes set through `set` are copied into the vector's heap.
    template <class T>
    T* data() {
        ASSERT(is_flat());
        if (buffer_->has_decimals()) [[unlikely]]
            drop_decimals();
        return reinterpret_cast<T*>(buffer_->bytes.get());
    }
    void set_null(std::size_t row);
    void set(std::size_t row, Datum datum);
    void set_value(std::size_t row, const Value& value);
    std::string_view copy_bytes(std::string_view bytes);
    Arena& heap();
    /// Keeps another vector's heap alive as long as this one, so that its bytes may be pointed to.
    void keep_alive(const Vector& other);
    void keep_alive(std::shared_ptr<const void> bytes);
    /// NULL bits, allocated (all clear) on first use.
    std::uint64_t* writable_nulls();
    bool has_nulls() const { return buffer_->nulls_in_use; }
    /// All rows NULL, as a constant.
    void set_constant_null();

    /// Instead of data(), of numerics: where to write the integers of so many rows. Their bytes are
    /// made when somebody asks for view().
    std::int64_t* make_decimals(std::size_t count, DecimalForm form);
    /// Nothing: it has only bytes.
    const std::optional<DecimalForm>& decimal_form() const { return buffer_->decimal_form; }
    /// Of std::int64_t. REQUIRES: decimal_form().
    VectorView decimals() const { return view_of(buffer_->decimals.get()); }
    /// The same three with __int128.
    __int128* make_wide_decimals(std::size_t count, DecimalForm form);
    const std::optional<DecimalForm>& wide_form() const { return buffer_->wide_form; }
    VectorView wide_decimals() const { return view_of(buffer_->wide_decimals.get()); }

    /// Room for at least `capacity` rows; what is there stays. REQUIRES: flat, sole holder.
    void reserve(std::size_t capacity);
    /// Memory the vector's own buffer takes.
    std::size_t bytes_reserved() const;

    /// Empty flat vector of the same type, with the old buffer when nobody else holds it.
    void reset();

    /// The rows named by `selection`, without copying values.
    Vector slice(const SelectionPtr& selection) const;
    /// From now on it stays as it is, and its first `entries` rows are all values or NULL: what is
    /// known of one of them holds for all rows of all slices that name it.
    /// REQUIRES: flat, sole holder, at most kVectorSize entries.
    void seal_as_dictionary(std::size_t entries);
    /// Of the dictionary that this is a slice of, view().selection being the codes; 0: it is none.
    std::size_t dictionary_size() const;
    /// The entries; their slice(codes()) is this again. REQUIRES: dictionary_size() > 0.
    Vector dictionary() const;
    const SelectionPtr& codes() const { return selection_; }
    bool shares_buffer(const Vector& other) const { return buffer_ == other.buffer_; }

    /// A flat, compact copy of the first `count` rows.
    Vector flatten(std::size_t count) const;

  private:
    struct Buffer {
        Buffer(std::size_t width, std::size_t capacity);
        ~Buffer();

        std::unique_ptr<char[]> bytes;
        std::size_t capacity;
        std::unique_ptr<std::uint64_t[]> nulls;
        bool nulls_in_use = false;
        std::atomic<bool> lacks_bytes{false};                // of its decimals
        std::optional<DecimalForm> decimal_form, wide_form;  // at most one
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

/// Copies rows [from, from + count) of `source` to `target` starting at row `at`; bytes are copied
/// too.
void copy_rows(const Vector& source, std::size_t from, std::size_t count, Vector& target,
               std::size_t at);

/// A batch of rows: columns of equal length.
struct Chunk {
    std::vector<Vector> columns;
    std::size_t size = 0;

    /// Keeps the named rows in every column.
    void select(const SelectionPtr& selection);
    std::size_t column_count() const { return columns.size(); }
};

}  // namespace aerolith
