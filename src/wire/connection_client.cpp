#include "wire/connection_client.h"

#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"
#include "wire/protocol/diagnostics.h"
#include "wire/protocol/message_reader.h"
#include "wire/protocol/message_writer.h"
#include "wire/protocol/row_encoder.h"

namespace aerolith {

namespace {

/// Messages that may come while the server reads a COPY stream.
enum class CopyMessage : char { kData = 'd', kDone = 'c', kFail = 'f', kFlush = 'H', kSync = 'S' };

Error copy_failed(const Frame& frame, const Encoding& encoding) {
    MessageReader body(frame.body, &encoding);
    auto reason = body.text();
    if (!reason.ok()) return reason.take_error();
    return error(SqlState::kQueryCanceled, "COPY from stdin failed: {}", *reason);
}

Error unexpected_in_copy(char type) {
    return error(SqlState::kProtocolViolation,
                 "unexpected message type 0x{:02X} during COPY from stdin",
                 static_cast<unsigned char>(type));
}

}  // namespace

Status ConnectionClient::send_when_full() {
    if (channel_.output().size() < send_from_) return {};
    send_from_ = Channel::kOutputLimit;
    return channel_.send(&session_.cancel_token());
}

Status ConnectionClient::describe_rows(std::span<const ResultField> fields,
                                       std::span<const ValueFormat> formats) {
    const Encoding& encoding = session_.client_encoding();
    if (encoding.is_utf8()) {
        append_description(fields, formats);
        return {};
    }
    std::vector<ResultField> encoded(fields.begin(), fields.end());
    for (ResultField& field : encoded) {
        std::string name;
        TRY(encode_text(encoding, field.name, name));
        field.name = std::move(name);
    }
    append_description(encoded, formats);
    return {};
}

void ConnectionClient::append_description(std::span<const ResultField> fields,
                                          std::span<const ValueFormat> formats) {
    MessageWriter message(channel_.output(), 'T');
    message.int16(static_cast<std::int16_t>(fields.size()));
    for (std::size_t i = 0; i < fields.size(); ++i) {
        const ResultField& field = fields[i];
        const Type type = base_type(field.type);  // domains are reported as their base type
        message.text(field.name)
            .int32(static_cast<std::int32_t>(field.table))
            .int16(field.attribute)
            .int32(static_cast<std::int32_t>(type.oid))
            .int16(type_info(type.oid).length)
            .int32(type.typmod)
            .int16(static_cast<std::int16_t>(format_of_column(formats, i)));
    }
}

Status ConnectionClient::send_rows(const Chunk& rows, std::span<const ValueFormat> formats) {
    RowEncoder encoder(rows, formats, session_.format(), session_.client_encoding());
    for (std::size_t row = 0; row < rows.size; ++row) {
        TRY(encoder.append_row(row, channel_.output()));
        TRY(send_when_full());
    }
    return {};
}

Status ConnectionClient::complete(std::string_view tag) {
    send_from_ = kFirstOutput;
    MessageWriter(channel_.output(), 'C').text(tag);
    return {};
}

Status ConnectionClient::empty_query() {
    write_empty_message(channel_.output(), 'I');
    return {};
}

void ConnectionClient::notice(const Diagnostic& diagnostic) {
    append_diagnostic(channel_.output(), diagnostic, session_.client_encoding());
    // Send immediately: a notice may be the only sign of progress of a long statement. A failure will surface at the
    // next send.
    (void)channel_.send(&session_.cancel_token());
}

void ConnectionClient::parameter_status(std::string_view name, std::string_view value) {
    changed_parameters_.insert_or_assign(std::string(name), std::string(value));
}

void ConnectionClient::append_parameter_statuses() {
    for (const auto& [name, value] : changed_parameters_) {
        MessageWriter(channel_.output(), 'S').text(name).text(value);
    }
    changed_parameters_.clear();
}

void ConnectionClient::append_copy_response(char type, bool binary, std::size_t columns) {
    MessageWriter message(channel_.output(), type);
    message.byte(binary ? 1 : 0).int16(static_cast<std::int16_t>(columns));
    for (std::size_t i = 0; i < columns; ++i) message.int16(binary ? 1 : 0);
}

Status ConnectionClient::begin_copy_in(bool binary, std::size_t columns) {
    append_copy_response('G', binary, columns);
    channel_.keep_frame(true);
    return channel_.send(&session_.cancel_token());
}

Result<std::optional<std::string_view>> ConnectionClient::read_copy_data() {
    for (;;) {
        auto frame = TRY(channel_.wait_frame(&session_.cancel_token()));
        if (!frame) {
            return Error(SqlState::kConnectionFailure,
                         "unexpected EOF on client connection with an open transaction");
        }
        switch (static_cast<CopyMessage>(frame->type)) {
            case CopyMessage::kData:
                if (frame->refusal) return frame->refusal->clone();
                return std::optional(frame->body);
            case CopyMessage::kDone:
                return std::optional<std::string_view>();
            case CopyMessage::kFail:
                return copy_failed(*frame, session_.client_encoding());
            case CopyMessage::kFlush:
            case CopyMessage::kSync:
                continue;
        }
        lost_synchronization_ = true;
        return unexpected_in_copy(frame->type);
    }
}

Status ConnectionClient::begin_copy_out(bool binary, std::size_t columns) {
    append_copy_response('H', binary, columns);
    return {};
}

Status ConnectionClient::send_copy_data(std::string_view data) {
    MessageWriter(channel_.output(), 'd').bytes(data);
    // Send in large batches: each send is a round trip to the I/O thread, during which no rows are read.
    const bool is_under_way = send_from_ == Channel::kOutputLimit;
    return is_under_way && channel_.output().size() < Channel::kUnsentLimit / 2 ? Status()
                                                                                : send_when_full();
}

Status ConnectionClient::end_copy_out() {
    write_empty_message(channel_.output(), 'c');
    return {};
}

Status ConnectionClient::flush_output() {
    return channel_.send(&session_.cancel_token());
}

}  // namespace aerolith
