package saramatest

var AdaptToBubble = adaptToBubble
