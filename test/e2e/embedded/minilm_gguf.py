"""Converts sentence-transformers/all-MiniLM-L6-v2 (Apache 2.0) for llama.cpp.

usage: minilm_gguf.py FILE
"""

import json
import sys
from pathlib import Path

import gguf
from huggingface_hub import hf_hub_download
from safetensors.numpy import load_file


def model_file(name):
    return Path(hf_hub_download("sentence-transformers/all-MiniLM-L6-v2", name))


def llama_token(token):
    """BERT marks the pieces that continue a word. llama.cpp marks those that begin one."""
    if token.startswith("[") and token.endswith("]"):
        return token
    return token.removeprefix("##") if token.startswith("##") else "\N{LOWER ONE EIGHTH BLOCK}" + token


def describe(writer, config):
    writer.add_block_count(config["num_hidden_layers"])
    writer.add_context_length(config["max_position_embeddings"])
    writer.add_embedding_length(config["hidden_size"])
    writer.add_feed_forward_length(config["intermediate_size"])
    writer.add_head_count(config["num_attention_heads"])
    writer.add_layer_norm_eps(config["layer_norm_eps"])
    writer.add_token_type_count(config["type_vocab_size"])
    writer.add_causal_attention(False)
    writer.add_pooling_type(gguf.PoolingType.MEAN)


def main():
    config = json.loads(model_file("config.json").read_text())
    vocabulary = json.loads(model_file("tokenizer.json").read_text())["model"]["vocab"]
    writer = gguf.GGUFWriter(sys.argv[1], "bert")
    describe(writer, config)
    writer.add_tokenizer_model("bert")
    writer.add_token_list([llama_token(token) for token in sorted(vocabulary, key=vocabulary.get)])
    names = gguf.get_tensor_name_map(gguf.MODEL_ARCH.BERT, config["num_hidden_layers"])
    for name, tensor in load_file(model_file("model.safetensors")).items():
        if not name.startswith("pooler") and not name.endswith("position_ids"):
            writer.add_tensor(names.get_name(name, (".weight", ".bias")), tensor)
    writer.write_header_to_file()
    writer.write_kv_data_to_file()
    writer.write_tensors_to_file()
    writer.close()


if __name__ == "__main__":
    main()
