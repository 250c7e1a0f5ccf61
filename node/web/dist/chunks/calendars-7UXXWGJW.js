import{b as r,c as m}from"./chunk-VNFFDL4B.js";import"./chunk-UUV4VDDL.js";import"./chunk-5544GGZ3.js";export{r as Calendars,m as closedWords};
