#include "wire/messages/message.h"

#include <array>

#include "wire/conversation.h"
#include "wire/messages/arguments.h"
#include "wire/protocol/message_writer.h"
#include "wire/protocol/row_encoder.h"

namespace aerolith {

namespace {

Status handle_query(Conversation& conversation, MessageReader& body) {
    std::string_view sql = TRY(body.text());
    TRY(body.finish());
    conversation.set_statement_text(sql);
    // A simple query destroys the unnamed statement and portal.
    conversation.session().close_statement("");
    conversation.session().close_portal("");
    ReplicationCommands* replication = conversation.replication();
    if (!replication || !TRY(replication->run(sql, conversation.client())))
        TRY(conversation.session().simple_query(sql, conversation.client()));
    conversation.channel().return_to_io_thread();
    conversation.ready_for_query();
    return {};
}

Status handle_parse(Conversation& conversation, MessageReader& body) {
    const ParseMessage parse = TRY(read_parse(body));
    conversation.set_statement_text(parse.sql);
    TRY(conversation.session().parse(parse.statement, parse.sql, parse.parameter_types));
    write_empty_message(conversation.output(), '1');
    return {};
}

Status handle_bind(Conversation& conversation, MessageReader& body) {
    const BindMessage bind = TRY(read_bind(body, conversation.session().client_encoding()));
    TRY(conversation.session().bind(bind.portal, bind.statement, bind.parameters,
                                    bind.result_formats));
    write_empty_message(conversation.output(), '2');
    return {};
}

Status describe_fields(Conversation& conversation,
                       const Session::StatementDescription& description) {
    if (!description.returns_rows) {
        write_empty_message(conversation.output(), 'n');
        return {};
    }
    return conversation.client().describe_rows(description.fields, description.formats);
}

Status handle_describe(Conversation& conversation, MessageReader& body) {
    char what = TRY(body.byte());
    std::string_view name = TRY(body.text());
    TRY(body.finish());
    Session& session = conversation.session();
    if (what == 'S') {
        auto description = TRY(session.describe_statement(name));
        {
            MessageWriter message(conversation.output(), 't');
            message.int16(static_cast<std::int16_t>(description.parameters.size()));
            for (Oid type : description.parameters) message.int32(static_cast<std::int32_t>(type));
        }
        return describe_fields(conversation, description);
    }
    if (what == 'P') return describe_fields(conversation, TRY(session.describe_portal(name)));
    return error(SqlState::kProtocolViolation, "invalid DESCRIBE message subtype {}", int{what});
}

Status handle_execute(Conversation& conversation, MessageReader& body) {
    std::string_view portal = TRY(body.text());
    std::int32_t limit = TRY(body.int32());
    TRY(body.finish());
    auto max_rows = static_cast<std::uint64_t>(std::max(limit, 0));
    const std::string_view input = conversation.channel().buffered_input();
    const bool ends = input.starts_with('S');
    TRY(conversation.pipeline().announce(portal, input, conversation.session()));
    bool suspended =
        TRY(conversation.session().execute(portal, max_rows, ends, conversation.client()));
    if (suspended) write_empty_message(conversation.output(), 's');
    return {};
}

Status handle_close(Conversation& conversation, MessageReader& body) {
    char what = TRY(body.byte());
    std::string_view name = TRY(body.text());
    TRY(body.finish());
    if (what == 'S') {
        conversation.session().close_statement(name);
    } else if (what == 'P') {
        conversation.session().close_portal(name);
    } else {
        return error(SqlState::kProtocolViolation, "invalid CLOSE message subtype {}", int{what});
    }
    write_empty_message(conversation.output(), '3');
    return {};
}

Status handle_flush(Conversation& conversation, MessageReader& body) {
    TRY(body.finish());
    conversation.channel().send_soon();
    return {};
}

Status handle_sync(Conversation& conversation, MessageReader& body) {
    bool failed = conversation.is_skipping();
    conversation.stop_skipping();
    TRY(body.finish());
    TRY(conversation.session().sync(failed, conversation.client()));
    conversation.channel().return_to_io_thread();
    conversation.ready_for_query();
    return {};
}

Status handle_function_call(Conversation& conversation, MessageReader& body) {
    Session& session = conversation.session();
    const auto function = static_cast<Oid>(TRY(body.int32()));
    const std::vector<ValueFormat> formats = TRY(read_formats(body));
    const auto count = static_cast<std::uint16_t>(TRY(body.int16()));
    if (formats.size() > 1 && formats.size() != count) {
        return error(SqlState::kProtocolViolation,
                     "function call message contains {} argument formats but {} arguments",
                     formats.size(), count);
    }
    const std::vector<Session::ParameterValue> arguments =
        TRY(read_arguments(body, count, formats, session.client_encoding()));
    const ValueFormat format = TRY(read_format(body));
    TRY(body.finish());
    const Value result = TRY(session.call_function(function, arguments, conversation.client()));
    conversation.channel().return_to_io_thread();
    TRY(append_function_result(result, format, session.format(), session.client_encoding(),
                               conversation.output()));
    conversation.ready_for_query();
    return {};
}

/// Discards the rest of the stream of a failed COPY. During a COPY, ConnectionClient reads these messages itself.
Status ignore_rest_of_stream(Conversation&, MessageReader&) {
    return {};
}

Status handle_terminate(Conversation& conversation, MessageReader&) {
    conversation.end();
    return {};
}

constexpr MessageKind kMessages[] = {
    {'Q', handle_query, AfterError::kReadyForQuery, MessageSize::kLarge},
    {'P', handle_parse, AfterError::kSkipToSync, MessageSize::kLarge},
    {'B', handle_bind, AfterError::kSkipToSync, MessageSize::kLarge},
    {'D', handle_describe, AfterError::kSkipToSync},
    {'E', handle_execute, AfterError::kSkipToSync},
    {'C', handle_close, AfterError::kSkipToSync},
    {'H', handle_flush, AfterError::kSkipToSync},
    {.type = 'S', .handle = handle_sync, .ends_skipping = true},
    {'F', handle_function_call, AfterError::kReadyForQuery, MessageSize::kLarge},
    {'d', ignore_rest_of_stream, AfterError::kReadyForQuery, MessageSize::kLarge},  // CopyData
    {'c', ignore_rest_of_stream},                                                   // CopyDone
    {'f', ignore_rest_of_stream},                                                   // CopyFail
    {.type = 'X', .handle = handle_terminate, .ends_skipping = true},
};

constexpr auto kMessagesByType = [] {
    std::array<const MessageKind*, 256> table{};
    for (const MessageKind& kind : kMessages) table[static_cast<unsigned char>(kind.type)] = &kind;
    return table;
}();

}  // namespace

const MessageKind* find_message(char type) {
    return kMessagesByType[static_cast<unsigned char>(type)];
}

}  // namespace aerolith
