// pg_logical_slot_get_changes() and its variants.
#include "features/logical_decoding/sender/client_slots.h"
#include "features/logical_decoding/sender/slot_decoder.h"
#include "features/logical_decoding/sender/slot_functions.h"
#include "runtime/statement_cancel.h"
#include "session/state/session_hooks.h"
#include "session/state/session_transaction.h"
#include "session/state/stream_access.h"
#include "types/array/array.h"
#include "types/text/database_encoding.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

Result<OutputOptions> options_of_array(const Value& array) {
    if (array.is_null())
        return Error(SqlState::kNullValueNotAllowed, "options array must not be null");
    const ArrayView view(array.as<std::string_view>());
    if (view.dimension_count() > 1)
        return Error(SqlState::kFeatureNotSupported, "array must be one-dimensional");
    OutputOptions options;
    for (ArrayView::Cursor element = view.elements(); element.next();) {
        if (element.is_null())
            return Error(SqlState::kFeatureNotSupported, "array must not contain nulls");
        const auto text = element.datum().as<std::string_view>();
        if (options.empty() || options.back().value)
            options.emplace_back().name = text;
        else
            options.back().value = text;
    }
    if (!options.empty() && !options.back().value)
        return Error(SqlState::kFeatureNotSupported, "array must have even number of elements");
    return options;
}

/// Replaces each byte that a text value cannot hold with U+FFFD. Any role can put such bytes in a logical message, so
/// an error would let that role stop the slot.
Result<std::string> output_as_valid_text(std::string_view bytes) {
    std::string text;
    while (!bytes.empty()) {
        TRY(statement_cancel_token().check());
        const std::string_view character = bytes.substr(0, utf8_length(bytes[0]));
        const bool is_valid = check_utf8(character).ok();
        text += is_valid ? character : "\uFFFD";
        bytes.remove_prefix(is_valid ? character.size() : 1);
    }
    return text;
}

/// Stores a plugin's output, and returns it as rows after finish().
class SlotChangeRows final : public OutputSink, public SetSource {
  public:
    SlotChangeRows(std::unique_ptr<CursorRows> rows, bool binary)
        : rows_(std::move(rows)), binary_(binary) {
        for (const Oid type :
             {kSlotLsnType, type_oid::kXid, binary ? type_oid::kBytea : type_oid::kText})
            batch_.columns.emplace_back(Type{type}, kVectorSize);
    }

    Status write(const OutputMessage& message) override {
        std::string_view data = message.data;
        std::string buffer;
        if (!binary_) {
            const Result<std::string_view> text = text_of_database_bytes(data, buffer);
            if (text.ok())
                data = *text;
            else
                data = buffer = TRY(output_as_valid_text(data));
        }
        batch_.columns[0].data<std::int64_t>()[batch_.size] =
            static_cast<std::int64_t>(message.position);
        batch_.columns[1].data<std::int32_t>()[batch_.size] =
            static_cast<std::int32_t>(message.xid);
        batch_.columns[2].set(batch_.size++, Datum::of(data));
        batch_bytes_ += data.size();
        ++count_;
        return batch_.size == kVectorSize || batch_bytes_ >= kVectorBytes ? store_batch()
                                                                          : Status();
    }
    std::int64_t count() const { return count_; }
    Status finish() {
        if (batch_.size > 0) TRY(store_batch());
        return rows_->finish();
    }

    Status next(EvalContext&, Chunk& out) override {
        out.size = 0;
        if (rows_->position() < rows_->size()) out = TRY(rows_->next(kVectorSize));
        return {};
    }

  private:
    Status store_batch() {
        TRY(rows_->add(batch_));
        for (Vector& column : batch_.columns) column.reset();
        batch_.size = batch_bytes_ = 0;
        return {};
    }

    const std::unique_ptr<CursorRows> rows_;
    const bool binary_;
    Chunk batch_;
    std::size_t batch_bytes_ = 0;
    std::int64_t count_ = 0;
};

}  // namespace

Result<std::unique_ptr<SetSource>> decode_slot_changes(std::span<const Value> arguments,
                                                       bool consumes, bool binary,
                                                       SessionContext& session,
                                                       SessionTransaction& transaction,
                                                       SessionFeatures& features) {
    if (arguments[0].is_null())
        return Error(SqlState::kNullValueNotAllowed, "slot name must not be null");
    const Lsn end = arguments[1].is_null() ? 0 : static_cast<Lsn>(arguments[1].as<std::int64_t>());
    const std::int32_t max_rows = arguments[2].is_null() ? 0 : arguments[2].as<std::int32_t>();
    const OutputOptions options = TRY(options_of_array(arguments[3]));
    const auto slot = TRY(acquire_client_slot(arguments[0].as<std::string_view>(), session));
    auto rows = std::make_unique<SlotChangeRows>(session.new_cursor_rows(), binary);
    SlotDecoder decoder(session, transaction, features);
    TRY(decoder.open(*slot, 0, options, *rows));
    if (decoder.is_binary() && !binary)
        return error(
            SqlState::kFeatureNotSupported,
            "logical decoding output plugin \"{}\" produces binary output, but function "
            "\"pg_logical_slot_{}_changes(name,pg_lsn,integer,text[])\" expects textual data",
            slot->state().definition.plugin, consumes ? "get" : "peek");
    Timestamp limit = change_stream(session).resolved();
    if (end != 0) limit = std::min(limit, timestamp_before(end));
    for (std::size_t steps = 1; TRY(decoder.step(limit)); ++steps) {
        if (max_rows != 0 && rows->count() >= max_rows && !decoder.is_in_transaction()) break;
        if (steps % 64 == 0) TRY(session.eval().check_interrupts());
    }
    TRY(rows->finish());
    if (consumes) TRY(slot->confirm(decoder.position()));
    return std::unique_ptr<SetSource>(std::move(rows));
}

}  // namespace aerolith
