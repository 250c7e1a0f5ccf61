import{a as o}from"./chunk-HLTTCW2N.js";function d({name:n}){return o("a",{class:"text mono",href:"/queues/"+encodeURIComponent(n)},n)}export{d as a};
