import{b as r,c as m,d as p,e as t,f as e}from"./chunk-53JE53IS.js";import"./chunk-5544GGZ3.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
