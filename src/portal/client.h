#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "common/error.h"
#include "planner/bind/bound_statement.h"
#include "types/vector.h"

namespace aerolith {

enum class ValueFormat : std::int16_t { kText = 0, kBinary = 1 };

/// The receiver of a session's responses. The wire protocol implements it over a connection, and tests implement it in
/// memory. Methods are called on the statement's fiber. Those that transfer data suspend the fiber while the peer is
/// slow. An error means that the peer has disconnected.
class Client {
  public:
    virtual ~Client() = default;

    /// Sends RowDescription. `formats` has one entry per field, or is empty if all fields are text.
    virtual Status describe_rows(std::span<const ResultField> fields,
                                 std::span<const ValueFormat> formats) = 0;
    virtual Status send_rows(const Chunk& rows, std::span<const ValueFormat> formats) = 0;
    /// Sends CommandComplete with the command tag, such as "INSERT 0 1".
    virtual Status complete(std::string_view tag) = 0;
    virtual Status empty_query() = 0;
    virtual void notice(const Diagnostic& diagnostic) = 0;
    virtual void parameter_status(std::string_view name, std::string_view value) = 0;

    virtual Status begin_copy_in(bool binary, std::size_t columns) = 0;
    /// Returns the next chunk of COPY data, of any size, or nullopt at the end of the data. The view is valid until the
    /// next call.
    virtual Result<std::optional<std::string_view>> read_copy_data() = 0;
    virtual Status begin_copy_out(bool binary, std::size_t columns) = 0;
    virtual Status send_copy_data(std::string_view data) = 0;
    virtual Status end_copy_out() = 0;
    /// Sends the buffered output, for a statement that runs until it is cancelled.
    virtual Status flush_output() { return {}; }
};

}  // namespace aerolith
