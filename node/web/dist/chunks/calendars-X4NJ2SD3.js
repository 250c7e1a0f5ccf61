import{b as r,c as m}from"./chunk-ZL5JFJBU.js";import"./chunk-UH5LBGTP.js";import"./chunk-KVK75O2T.js";export{r as Calendars,m as closedWords};
