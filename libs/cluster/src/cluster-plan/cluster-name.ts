/** First token of all subjects: several clusters could share one broker. */
export const clusterName = 'orrery';
