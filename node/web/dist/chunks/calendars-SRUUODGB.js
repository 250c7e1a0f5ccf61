import{b as r,c as m}from"./chunk-4NPH27US.js";import"./chunk-XACJUFAI.js";import"./chunk-YKKJJYQV.js";export{r as Calendars,m as closedWords};
